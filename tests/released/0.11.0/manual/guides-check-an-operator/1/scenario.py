"""What the user does to the operator, and which faults may happen."""

from clusterproof.operators import apply, delete, edit, operator_system

system = operator_system(
    "handlers.py",
    user=[apply("db.yaml"), edit("Database/db", spec={"size": 2}), delete("Database/db")],
    faults={"crash": 1},
)
