from typing import NewType

from clusterproof import Claims, Component, Map, SetOf, System, Whenever
from clusterproof import always, choose, claim, label, leads_to, process, reachable, require, state, weak

OrderId = NewType("OrderId", str)
ORDERS = [OrderId("tea"), OrderId("rice")]


@state
class Shop:
    charges: Map[OrderId, int] = Map(dict.fromkeys(ORDERS, 0))
    placed: SetOf[OrderId] = SetOf(ORDERS)
    paid: SetOf[OrderId] = SetOf(ORDERS)


customer = Component("customer")


@customer.action
def place(shop: Shop, order: OrderId) -> None:
    require(order not in shop.placed)
    shop.placed.add(order)


@process
async def worker(shop: Shop) -> None:
    while True:
        await label("take")
        order: OrderId = choose(shop.placed - shop.paid)
        await label("charge")
        shop.charges[order] = 1
        await label("book")
        shop.paid.add(order)
@always
def nobody_pays_twice(shop: Shop, order: OrderId) -> Claims:
    yield claim(shop.charges[order] <= 1, "an order is charged once at most", order)




@worker.fault
def crash(shop: Shop) -> None:
    worker.restart(shop)


@reachable
def can_charge(shop: Shop, order: OrderId) -> Claims:
    yield claim(shop.charges[order] == 1, "the order is charged", order)


system = System(Shop(), components=[customer, worker], properties=[nobody_pays_twice, can_charge], budgets={crash: 1})
