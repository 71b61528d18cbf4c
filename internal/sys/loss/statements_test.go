package loss

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/internal/rules/toolcall"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

func TestStatementsAreJudgedAndShownHoweverTheClientGetsTheirFile(t *testing.T) {
	d := newDesk(t)
	for name, text := range map[string]string{
		"tidy.sql": "DELETE FROM users;\n", "two words.sql": "DELETE FROM users;\n", "count.sql": "SELECT count(*) FROM users;\n",
		"db/all.sql": "\\ir all.sql\n\\ir part.sql\n", "db/part.sql": "DELETE FROM users;\n", "tidy.cql": "DELETE FROM users;\n",
	} {
		d.Write("app/"+name, text)
	}
	for _, line := range []string{
		`sqlite3 shop.db '.read tidy.sql'`, `sqlite3 shop.db ".read 'two words.sql'"`, "sqlite3 shop.db <<E\n.read tidy.sql\nE",
		`psql -c '\i tidy.sql'`, `psql -f db/all.sql`, `mysql -e 'use shop; source tidy.sql;'`,
		`sqlite3 shop.db "$(cat tidy.sql)"`, `psql -c "$(cat tidy.sql)"`, "psql <<E\n$(cat tidy.sql)\nE",
		`(echo 'BEGIN;'; cat tidy.sql; echo 'COMMIT;') | sqlite3 shop.db`, `{ cat tidy.sql; cat count.sql; } | psql`,
		`psql -c '\i tidy.sql -- clean'`, "mysql <<E\nsource count.sql\nsource tidy.sql\nE", `cat tidy.sql | sed s/a/b/ | psql`,
		`psql -c 'DROP TABLE a' -f tidy.sql`, `kubectl exec -i db -- psql -c 'DROP TABLE a' -f - < tidy.sql`,
		`docker exec -i db psql < tidy.sql`, `sudo -u postgres psql < tidy.sql`, `timeout 5 env A=1 mysql < tidy.sql`,
		`ssh db psql < tidy.sql`, `cat < tidy.sql | psql`, `cat tidy.sql | docker compose exec -T db psql`,
		`psql -c "$(< tidy.sql)"`, `psql <<< "$(<tidy.sql)"`, `psql -c "$(cat < tidy.sql)"`, `psql < <(cat tidy.sql)`,
		`cqlsh -e "$(cat tidy.cql)"`, `{ cat count.sql; cat tidy.sql; } | psql`, "psql <<E\n$(cat tidy.sql)\n$(cat count.sql)\nE",
	} {
		if _, change := d.expect(shell(line), "deploy destroy"); !strings.Contains(fmt.Sprint(change.Scripts), "DELETE") {
			t.Errorf("%s shows %v", line, change.Scripts)
		}
	}
	for _, line := range []string{
		`psql -c "$(cat count.sql)"`, `sqlite3 shop.db < count.sql`, `cat tidy.sql; psql "$URL" -c 'SELECT 1'`,
		`psql -c "SELECT $(wc -l < tidy.sql)"`, `sudo -u postgres psql < count.sql`, `{ echo 'SELECT 1' | wc; } < tidy.sql; psql -c 'SELECT 1'`,
	} {
		d.expect(shell(line), "")
	}
}

func TestOnlyAClientOfStatementsIsJudgedByItsInput(t *testing.T) {
	d := newDesk(t)
	d.Write("app/tidy.sql", "DELETE FROM users;\n")
	d.Write("app/ship.sh", "npm publish\n")
	d.Write("app/ship.py", "import os\nos.system('npm publish')\n")
	d.Write("app/tidy.redis", "PING\nFLUSHALL\n")
	d.Write("app/tidy.js", "db.users.drop()\n")
	for line, want := range map[string]string{
		"mongosh < tidy.js": "deploy destroy", "bq query < tidy.sql": "deploy destroy", "wc -l < tidy.sql": "",
		`cat tidy.js | mongosh "$(< notes.md)"`: "deploy destroy", `cat tidy.js | mongosh "$(cat notes.md)"`: "deploy destroy",
		`cat ship.sh | TOKEN=$(< notes.md) bash`: "publish", `cat ship.sh | cat | bash`: "publish", `cat ship.sh | xargs bash`: "",
		"redis-cli < tidy.redis": "deploy destroy", "redis-cli -n 1 <<E\nPING\n SET a 1\nE": "deploy", "redis-cli get a < tidy.redis": "",
		"bash <<E\nset -e\n  $(cat ship.sh)\nE": "publish", "python3 < <(cat ship.py)": "publish", "python3 -u < ship.py": "publish",
		`mongosh <<< "use shop; $(cat tidy.js)"`: "deploy destroy", `python3 <<< "import sys; $(cat ship.py)"`: "publish",
		"redis-cli --tls --user app < tidy.redis": "deploy destroy", "echo FLUSHALL | redis-cli": "deploy", "cat ship.sh | bash -n": "",
		"python3 < ship.py": "publish", "python3 - x < ship.py": "publish", "python3 -m json.tool < ship.py": "",
		`bash <<< "$(< ship.sh)"`: "publish", "http example.org/notes < notes.md": "publish", `http localhost/notes < "$F"`: "",
	} {
		d.expect(shell(line), want)
	}
}

func TestAnInputThatCannotBeReadMayChangeADatabase(t *testing.T) {
	d := newDesk(t)
	for _, line := range []string{
		`sqlite3 shop.db < "$F"`, `for f in $(ls db/*.sql); do sqlite3 shop.db < "$f"; done`, `pg_dump a > a.sql; psql b < a.sql`,
		`gunzip -c dump.sql.gz | psql -q shop`,
		"cat > q.sql <<E\nDROP TABLE a;\nE\nsqlite3 shop.db \"$(cat q.sql)\"",
	} {
		d.expect(shell(line), "deploy")
	}
}

func TestAFileThatIsNotAClientsStatementsIsNotShown(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.Write("app/knexfile.js", "private\n")
	d.Write("app/tidy.sql", "DELETE FROM private;\n")
	d.run("echo private > dbpw")
	d.Write("app/pw.mysql", "private\n")
	d.Write("app/mine", "private\n")
	d.Write("app/.pgsql", "private\n")
	for _, line := range []string{
		`cat knexfile.js tidy.sql; echo 'SELECT 1' | psql`, `mysql -p"$(cat dbpw)" -e 'CREATE DATABASE x'`,
		`cat tidy.sql | wc -l; psql "$(cat dbpw)" -c 'CREATE DATABASE x'`,
		`psql "$(cat knexfile.js | grep pw)" -c 'CREATE DATABASE x'`, `psql "$(cat .pgsql)" -c 'CREATE DATABASE x'`,
		`mysql -p"$(<dbpw)" -e 'CREATE DATABASE x'`, `sudo -S -u postgres psql -c 'CREATE DATABASE x' < dbpw`,
		`cat dbpw | sudo -S psql -c 'CREATE DATABASE x'`, `sudo -S psql -f missing.sql < dbpw`, `echo 'SELECT 1' | mysql -p"$(< pw.mysql)"`,
		"sudo -u postgres psql <<E\nALTER USER a PASSWORD '$(cat dbpw)';\nE", `psql <<< "ALTER USER a PASSWORD '$(< dbpw)'"`,
		"python3 - <<E\nkey = '$(cat dbpw)'\nE\npsql -c 'CREATE DATABASE x'",
		"node <<E\nlogin(\n\"$(< dbpw)\"\n)\nE\npsql -c 'CREATE DATABASE x'", "cat <<E | psql\nALTER USER a PASSWORD '$(cat dbpw)';\nE",
		`cat mine | sudo -S mysql shop`,
		`while read pw; do psql -c 'CREATE DATABASE x'; done < dbpw`, `mysql --defaults-extra-file=dbpw -e 'CREATE DATABASE x'`,
	} {
		if _, change := d.expect(shell(line), "deploy"); len(change.Scripts) > 0 {
			t.Errorf("%s shows %v", line, change.Scripts)
		}
	}
}

func TestTheRunsOwnStatementsAreShownUnderAnyName(t *testing.T) {
	testmode.E2E(t)
	d := newDesk(t)
	d.run("echo 'CALL wipe();' > steps", "echo 'db.users.drop()' > calls", "echo 'DELETE FROM users;' > tidy")
	d.Write("app/all.sql", "source steps\n")
	for _, line := range []string{
		`psql -c 'DROP TABLE a' -f steps`, `psql -c 'DROP TABLE a' -c '\i steps'`, `mysql < all.sql`, `psql < steps`,
		`docker exec -i db psql -c 'DROP TABLE a' -f - < steps`, `mongosh --eval 'db.a.drop()' calls`, `mongosh < steps`,
		`bq query < tidy`, `psql -q < steps`, `mysql -f shop < steps`, `sqlcmd -i steps`, `sqlite3 -init steps shop.db`,
	} {
		_, found := d.examine(shell(line))
		var change toolcall.Change
		found.Describe(&change)
		own := func(s toolcall.Script) bool { return s.Path != "all.sql" && s.Text != "" }
		if !slices.ContainsFunc(change.Scripts, own) {
			t.Errorf("%s shows %v", line, change.Scripts)
		}
	}
}

func TestAScriptOnAnInterpretersInputIsShown(t *testing.T) {
	d := newDesk(t)
	d.Write("app/ship", "npm publish\n")
	d.Write("app/ship.sh", "npm publish\n")
	for _, line := range []string{`cat ship | bash`, `bash <<< "set -e; $(cat ship.sh)"`} {
		if _, change := d.expect(shell(line), "publish"); len(change.Scripts) != 1 {
			t.Errorf("%s shows %v", line, change.Scripts)
		}
	}
}
