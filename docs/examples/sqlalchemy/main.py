import os
from datetime import datetime

from sqlalchemy import ForeignKey, create_engine, func, inspect, make_url, select, text
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, relationship


class Base(DeclarativeBase):
    pass


class Customer(Base):
    __tablename__ = "customers"
    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True)
    since: Mapped[datetime] = mapped_column(server_default=func.now())
    account: Mapped["Account"] = relationship()


class Account(Base):
    __tablename__ = "accounts"
    customer: Mapped[int] = mapped_column(ForeignKey("customers.id"), primary_key=True)
    balance: Mapped[int]


def connect():
    url = make_url(os.environ["DATABASE_URL"])
    query = {"secure": "true"} if url.drivername == "https" else {}
    return create_engine(
        url.set(drivername="sqlite+libsql", query=query),
        connect_args={"auth_token": os.environ["DATABASE_TOKEN"]},
    )


def migrate(engine):
    if not inspect(engine).has_table("customers"):
        Base.metadata.create_all(engine)
        with Session(engine) as session, session.begin():
            session.add_all(Customer(name=name, account=Account(balance=100)) for name in ["Ann", "Bob"])
        print("migrated to version 1")
    if "currency" not in [column["name"] for column in inspect(engine).get_columns("accounts")]:
        with engine.begin() as connection:
            connection.execute(text("ALTER TABLE accounts ADD COLUMN currency TEXT NOT NULL DEFAULT 'EUR'"))
        print("migrated to version 2")


def transfer(engine, payer, payee, amount):
    """Changes both accounts or neither."""
    with Session(engine) as session:
        source, target = session.get_one(Account, payer), session.get_one(Account, payee)
        # SQLite computes the new balances, so two transfers at once lose nothing.
        source.balance = Account.balance - amount
        target.balance = Account.balance + amount
        session.flush()
        if source.balance >= 0:
            session.commit()
        else:
            session.rollback()
            print(f"{amount} is too much")


engine = connect()
migrate(engine)
transfer(engine, 1, 2, 30)
transfer(engine, 1, 2, 500)
with Session(engine) as session:
    for customer in session.scalars(select(Customer).order_by(Customer.id)):
        print(f"{customer.name} has {customer.account.balance}")
