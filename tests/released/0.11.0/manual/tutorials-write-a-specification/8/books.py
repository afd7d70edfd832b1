from clusterproof import Component, SetOf, System, state
from clusterproof.refinement import implements
from shop import ORDERS, OrderId, system as shop


@state
class Books:
    paid: SetOf[OrderId] = SetOf(ORDERS)


clerk = Component("clerk")


@clerk.action
def book(books: Books, order: OrderId) -> None:
    books.paid.add(order)


system = implements(shop, System(Books(), components=[clerk]), lambda s: Books(paid=s.paid))
