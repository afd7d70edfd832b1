from clusterproof.operators import Api, apply, delete, operator_system

class Buckets:
    def __init__(self):
        self.names = set()

    def ensure(self, name):
        self.names.add(name)

    def remove(self, name):
        self.names.discard(name)

def reconcile(api: Api, buckets, name):
    db = api.find("Database", name)
    if db is None:
        return
    if "deletionTimestamp" in db["metadata"]:
        buckets.remove(name)
        api.patch("Database", name, {"metadata": {"finalizers": None}})
        return
    api.patch("Database", name, {"metadata": {"finalizers": ["example.com/bucket"]}})
    buckets.ensure(name)

system = operator_system(reconcile, user=[apply("db.yaml"), delete("Database/db")], outside={"buckets": Buckets})
