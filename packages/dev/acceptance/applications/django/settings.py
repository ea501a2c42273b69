import os

url, token = os.environ["DATABASE_URL"], os.environ["DATABASE_TOKEN"]
BACKENDS = {
    "django-libsql-backend": {"ENGINE": "django_libsql", "NAME": url, "AUTH_TOKEN": token},
    "django-libsql": {
        "ENGINE": "libsql.db.backends.sqlite3",
        "NAME": f"{url.replace('http', 'ws', 1)[:-1]}-ws/?authToken={token}",
    },
    "sqlite": {"ENGINE": "django.db.backends.sqlite3", "NAME": "plain.db"},
}
DATABASES = {"default": BACKENDS[os.environ["BACKEND"]]}
CONTRIB = ["admin", "auth", "contenttypes", "flatpages", "messages", "redirects", "sessions", "sites"]
INSTALLED_APPS = [*(f"django.contrib.{name}" for name in CONTRIB), "shop"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
SECRET_KEY = "only for this check"
SITE_ID = 1
TIME_ZONE = "UTC"
