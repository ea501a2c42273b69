"""Runs the same project on both libSQL backends. The argument `sqlite` runs it on a local file, for comparison."""

import os
import shutil
import subprocess
import sys

# django-libsql uses index_together, which Django 5.1 has removed.
OLDER_DJANGO = "django==5.0.14"
pip = [sys.executable, "-m", "pip", "install", "--quiet", "--no-compile", "--no-deps"]
subprocess.run([*pip, "--target", "older", OLDER_DJANGO], check=True)

statuses = []
for backend in sys.argv[1:] or ["django-libsql-backend", "django-libsql"]:
    shutil.rmtree("shop/migrations", ignore_errors=True)
    for version in "12":
        env = {**os.environ, "DJANGO_SETTINGS_MODULE": "settings", "BACKEND": backend, "VERSION": version}
        if backend == "django-libsql":
            env["PYTHONPATH"] = "older"
        statuses.append(subprocess.run([sys.executable, "steps.py"], env=env).returncode)
sys.exit(any(statuses))
