"""Migrates to the models of VERSION, and uses them. Each check names the backends that are known to fail it."""

import os
import sys
from contextlib import closing, suppress
from datetime import date, datetime
from decimal import Decimal
from io import StringIO

import django
from django.core.management import call_command

django.setup()

from django.contrib.auth import authenticate
from django.contrib.auth.models import Permission, User
from django.contrib.sessions.backends.db import SessionStore
from django.db import DatabaseError, IntegrityError, connection, transaction
from django.db.models import Count, F, Sum, Window
from django.db.models.functions import Rank, TruncMonth
from libsql_client import dbapi2
from shop.models import Author, Book, Tag

BACKEND = os.environ["BACKEND"]
HTTP, SOCKET = "django-libsql-backend", "django-libsql"
surprises = []


def check(what, action, expected=None, fails_with=()):
    try:
        got = action()
    except Exception as error:
        got = error.__cause__ or error
    is_right = got == expected
    known = "fails as known: " if BACKEND in fails_with else "FAILS: "
    print(f"{BACKEND}: {what}:", "ok" if is_right else f"{known}{got!r:.300}")
    if is_right == (BACKEND in fails_with):
        surprises.append(what)


def migrate(*target):
    call_command("migrate", *target, verbosity=0, skip_checks=True)


def migrate_as_script():
    """The way of docs/libsql.md for a backend that cannot switch foreign keys off."""
    sql = output_of("sqlmigrate", "shop", "0002")
    address = connection.settings_dict
    with closing(dbapi2.connect(address["NAME"].replace("http", "ws", 1), auth_token=address["AUTH_TOKEN"])) as client:
        client.executescript(f"PRAGMA foreign_keys=OFF; BEGIN; {sql}\nCOMMIT;")
    migrate("--fake")


def titles(**conditions):
    return lambda: list(Book.objects.filter(**conditions).order_by("title").values_list("title", flat=True))


def fill():
    ann = Author.objects.create(name="Ann", user=User.objects.create_user("ann", password="secret"))
    bob = Author.objects.create(name="Bob")
    Book.objects.bulk_create(
        Book(author=author, title=title, published=date(2024, month, 29), price=Decimal("9.50"), details={"n": month})
        for author, title, month in [(ann, "Alpha", 2), (ann, "Beta", 3), (bob, "Gamma 3", 3)]
    )
    Book.objects.get(title="Alpha").tags.add(Tag.objects.create(name="new"))


def session():
    stored = SessionStore()
    stored["n"] = 1
    stored.create()
    return SessionStore(stored.session_key)["n"]


def duplicate():
    try:
        Tag.objects.create(name="new")
    except IntegrityError:
        return "refused"


def roll_back():
    with suppress(KeyError, DatabaseError), transaction.atomic():
        Tag.objects.create(name="undone")
        assert Tag.objects.filter(name="undone").exists()
        raise KeyError
    return Tag.objects.filter(name="undone").count()


def roll_back_a_part():
    with transaction.atomic():
        Tag.objects.create(name="kept")
        with suppress(KeyError), transaction.atomic():
            raise KeyError
    connection.close()
    return Tag.objects.filter(name="kept").count()


def round_trip(field, value):
    Book.objects.filter(title="Alpha").update(**{field: value})
    return getattr(Book.objects.get(title="Alpha"), field)


def upsert():
    Tag.objects.bulk_create([Tag(name="new")], update_conflicts=True, unique_fields=["name"], update_fields=["name"])
    return Tag.objects.filter(name="new").count()


def output_of(*command):
    output = StringIO()
    call_command(*command, stdout=output)
    return output.getvalue()


def reload():
    output_of("dumpdata", "auth.user", "shop", "--output", "data.json")
    output_of("flush", "--no-input")
    emptied = Book.objects.count()
    output_of("loaddata", "data.json")
    return emptied, Book.objects.count()


def regex_after_write():
    with transaction.atomic():
        Book.objects.update(stock=1)
        return titles(title__regex="^B")()


def use():
    books = Book.objects.order_by("title")
    check("rows", fill)
    check("permissions", lambda: Permission.objects.filter(codename="add_book").count(), 1)
    check("a login", lambda: authenticate(username="ann", password="secret").author.name, "Ann")
    check("a session", session, 1)
    check("joins", titles(tags__name="new", author__user__username="ann"), ["Alpha"])
    check("groups", lambda: [one.n for one in Author.objects.annotate(n=Count("books")).order_by("name")], [2, 1])
    check("a window", lambda: [one.at for one in books.annotate(at=Window(Rank(), order_by="published"))], [1, 2, 2])
    check("an update", lambda: books.update(stock=F("stock") + 2), 3)
    check("an upsert", upsert, 1)
    check("icontains", titles(title__icontains="ALP"), ["Alpha"])
    check("regex", titles(title__regex=r"^[A-Z]\w+ \d$"), ["Gamma 3"])
    check("iregex", titles(title__iregex="^(alpha|beta)$"), ["Alpha", "Beta"])
    check("regex after a write in a transaction", regex_after_write, ["Beta"])
    check("regex in an update", lambda: books.filter(title__regex="^B").update(stock=5), 1, fails_with=[HTTP, SOCKET])
    check("JSON", titles(details__n=2), ["Alpha"], fails_with=[SOCKET])
    check("decimals", lambda: books.aggregate(sum=Sum("price"))["sum"], Decimal("28.50"))
    check("dates", lambda: books.first().published, date(2024, 2, 29))
    check("a default time", lambda: type(Author.objects.first().since), datetime)
    check("a range of dates", titles(published__year=2024, published__lt=date(2024, 3, 1)), ["Alpha"])
    check("a part of a date", titles(published__month=2), ["Alpha"], fails_with=[SOCKET])
    months = books.annotate(month=TruncMonth("published"))
    check("a truncated date", lambda: months.first().month, date(2024, 2, 1), fails_with=[SOCKET])
    check("a float", lambda: round_trip("rating", 4.5), 4.5, fails_with=[HTTP])
    check("bytes", lambda: round_trip("cover", b"\0\xff"), b"\0\xff", fails_with=[HTTP])
    check("IntegrityError", duplicate, "refused")
    check("a rollback", roll_back, 0, fails_with=[HTTP])
    check("a commit after a rollback to a savepoint", roll_back_a_part, 1, fails_with=[SOCKET])
    check("inspectdb", lambda: "author = models.ForeignKey" in output_of("inspectdb", "shop_book"), True)


def alter():
    check("altered parent tables", migrate_as_script if BACKEND == HTTP else migrate)
    check("their children", titles(author__active=True, tags__name="new"), ["Alpha"])
    check("a cascade", lambda: Author.objects.filter(name="Bob").delete() and titles()(), ["Alpha", "Beta"])
    check("a migration backwards and forwards", lambda: migrate("shop", "0001") or migrate(), fails_with=[HTTP])
    check("the rows after it", lambda: Book.objects.count(), 2)
    check("dumpdata, flush and loaddata", reload, (0, 2), fails_with=[HTTP])


call_command("makemigrations", "shop", verbosity=0, skip_checks=True, interactive=False)
if os.environ["VERSION"] == "1":
    check("migrations", migrate)
    use()
else:
    alter()
connection.close()
sys.exit(f"{BACKEND} did not do as expected: {', '.join(surprises)}" if surprises else 0)
