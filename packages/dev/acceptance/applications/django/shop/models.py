"""VERSION=2 has the models after a change. makemigrations writes the migration between the two."""

import os
import uuid

from django.conf import settings
from django.db import models
from django.db.models.functions import Now

IS_NEW = os.environ["VERSION"] == "2"


class Author(models.Model):
    name = models.CharField(max_length=80 if IS_NEW else 40, unique=IS_NEW)
    user = models.OneToOneField(settings.AUTH_USER_MODEL, null=True, on_delete=models.SET_NULL)
    # For db_default, django-libsql writes DEFAULT into VALUES, which is no SQL of SQLite.
    has_db_default = os.environ["BACKEND"] != "django-libsql"
    since = models.DateTimeField(db_default=Now()) if has_db_default else models.DateTimeField(auto_now_add=True)
    if IS_NEW:
        active = models.BooleanField(default=True)


class Tag(models.Model):
    id = models.UUIDField(primary_key=True, default=uuid.uuid4)
    name = models.SlugField(unique=True)


class Book(models.Model):
    author = models.ForeignKey(Author, on_delete=models.CASCADE, related_name="books")
    tags = models.ManyToManyField(Tag)
    title = models.CharField(max_length=100, db_index=IS_NEW)
    published = models.DateField()
    price = models.DecimalField(max_digits=6, decimal_places=2)
    stock = models.PositiveIntegerField(default=0)
    details = models.JSONField(default=dict)
    rating = models.FloatField(null=True)
    cover = models.BinaryField(null=True)
    if not IS_NEW:
        note = models.TextField(null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["author", "title"], name="one_title")] if IS_NEW else []
