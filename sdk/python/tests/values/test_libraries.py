"""The live objects of Django, SQLAlchemy and Celery. `.ci/extended libraries` installs them."""

import json
from typing import Any

import pytest
from lookalikes import IDENTITY, Plain

from deliberd._arguments import Described, describe, private_copy


def described(*values: Any, **options: Any) -> Described:
    return describe(IDENTITY, "pay", {"x": list(values)}, server="shop", exact=True, **options).with_state()


def test_django_rows_and_requests_show_only_their_ids() -> None:
    apps = [f"django.contrib.{name}" for name in ("auth", "contenttypes", "sessions")]
    pytest.importorskip("django.conf").settings.configure(INSTALLED_APPS=apps)
    pytest.importorskip("django").setup()
    from django.contrib.auth.models import User
    from django.contrib.sessions.models import Session
    from django.test import RequestFactory
    from django.utils.functional import SimpleLazyObject

    def call(id: int, email: str, key: str = "hunter2") -> Described:
        request = RequestFactory().post("/close", headers={"X-Custom": email})
        request.user = SimpleLazyObject(lambda: User(id=id, email=email))
        assert request.user.is_active
        return described(request, request.user, Session(session_key=key), receiver=User(id=1, email=email))

    first = call(7, "hunter2")
    assert first == call(7, "new") and first not in (call(8, "hunter2"), call(7, "hunter2", "other"))
    assert first.arguments["x"][1] == {"$instance": "django.contrib.auth.models.User", "id": 7}
    assert "hunter2" not in json.dumps(first.arguments)

    def post(path: str, to: str, port: str = "1") -> Described:
        request = RequestFactory().post(path, {"to": to}, REMOTE_PORT=port)
        assert request.POST
        return described(request)

    assert post("/q", "a", port="2") == post("/q", "a") not in (post("/q", "b"), post("/q?all", "a"))


def test_a_row_of_sqlalchemy_keeps_its_id_after_a_commit_and_is_not_copied(caplog: Any) -> None:
    sqlalchemy, orm = pytest.importorskip("sqlalchemy"), pytest.importorskip("sqlalchemy.orm")

    class Customer(orm.declarative_base()):
        __tablename__ = "customers"
        id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
        email: orm.Mapped[str]

    Customer.metadata.create_all(engine := sqlalchemy.create_engine("sqlite://"))
    with orm.Session(engine) as session:
        session.add(row := Customer(id=7, email="hunter2"))
        loaded = described(row, receiver=row)
        session.commit()
        assert described(row, receiver=row) == loaded and loaded.arguments["$self"] == {"id": 7}
        assert private_copy({"x": [row]}, None)["x"][0] is row
        assert "hunter2" not in json.dumps(described(row, session).arguments)
    describe(IDENTITY, "warned", {}, server="shop", receiver=Customer(id=8, email="a"))
    assert "of warned is not bound to self.email, and" in caplog.text


def test_statements_and_sessions_of_sqlalchemy_are_told_apart() -> None:
    sql, orm = pytest.importorskip("sqlalchemy"), pytest.importorskip("sqlalchemy.orm")

    class Tenant(orm.declarative_base()):
        __tablename__ = "tenants"
        id: orm.Mapped[int] = orm.mapped_column(primary_key=True)

    def engine(n: int) -> Any:
        return sql.create_engine(f"sqlite:///hunter{n}")

    for make in [
        engine,
        lambda n: orm.Session(engine(n)),
        lambda n: Plain(session=orm.sessionmaker(engine(n))()),
        lambda n: orm.Session().query(Tenant).filter_by(id=n),
        lambda n: sql.delete(Tenant).where(Tenant.id == n),
        lambda n: sql.update(Tenant).values(id=n),
        lambda n: sql.insert(Tenant).values([{"id": 0}, {"id": n}]),
        lambda n: sql.select(Tenant).limit(n),
        lambda n: sql.text(f"DROP TABLE hunter{n}"),
        lambda n: Plain(where=Tenant.id.in_([0, n])),
    ]:
        one, same, other = (described(make(n)) for n in (1, 1, 2))
        assert one == same != other and "hunter" not in json.dumps(one.arguments)
        one, same, other = (described(context={"db": make(n)}).arguments for n in (1, 1, 2))
        assert one == same != other and "hunter" not in json.dumps(one)


def test_the_retries_of_a_celery_task_are_one_call() -> None:
    calls = []

    @pytest.importorskip("celery").Celery(broker="memory://").task(bind=True)
    def refund(self: Any) -> None:
        calls.append(described(receiver=self))
        if not self.request.retries:
            raise self.retry(countdown=0)

    refund.apply()
    first, retry = calls
    assert first == retry
