from clusterproof import Claims, System, always, claim, label, process, require, state

@state
class Account:
    balance: int = 100

@process(ids=["ann", "bob"])
async def withdraw(account: Account, person: str) -> None:
    await label("look")
    require(account.balance >= 70)
    await label("pay")
    account.balance -= 70

@always
def never_overdrawn(account: Account) -> Claims:
    yield claim(account.balance >= 0, "the balance is not negative")

system = System(Account(), components=[withdraw], properties=[never_overdrawn])
