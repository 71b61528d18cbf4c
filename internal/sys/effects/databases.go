package effects

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/lazyregexp"
)

var databases = []program{
	{names: "psql pgcli cockroach", depth: noAction, options: "-chpUdv= -f< --command= --file<", refine: describeSQL},
	{names: "mysql mariadb mycli", depth: noAction, options: "-ehuPD= -p? --execute=", refine: describeSQL},
	{names: "sqlcmd clickhouse-client clickhouse snowsql cqlsh usql turso", depth: noAction, options: "-qQe= -fi< --query=",
		refine: describeSQL, forms: []form{{"db destroy", Destroy}}},
	{names: "sqlite3 duckdb", depth: noAction, options: "~ --cmd= --c= --init< --separator=", trial: "--readonly",
		refine: func(c *call) {
			if name := wordAt(c.operands, 0); name != "" && name != ":memory:" && !c.disposable(name) {
				describeSQL(c)
			}
		}},
	{names: "mongo mongosh", depth: noAction, options: "--eval=", refine: func(c *call) {
		if c.Statements, c.Runs = true, c.operands; !c.has("--eval") {
			c.Runs = slices.Concat(c.Runs, []string{"-"})
		}
		for _, found := range mongoCall.FindAllStringSubmatch(c.last("--eval")+c.Input, -1) {
			if c.Does |= Deploy; among(found[1], "drop delete remove") {
				c.Does |= Destroy
			}
		}
	}},
	{names: "redis-cli valkey-cli", depth: 1, refine: describeRedis,
		options: "-hpanusridDt= --user= --pass= --sni= --cacert= --cacertdir= --cert= --key="},
	{names: "dropdb dropuser", forms: []form{{"*", Deploy | Destroy}}},
	{names: "mysqladmin", depth: 1, forms: []form{{"... drop", Deploy | Destroy}}},
	{names: "pg_restore mongorestore mongoimport", trial: "-l --list", forms: []form{
		{"", Deploy},
		{"-c|--clean|--drop", Destroy},
	}},
	{names: "prisma drizzle-kit", depth: 1, groups: "migrate db", forms: []form{
		{"migrate !status|diff !--create-only", Deploy},
		{"db push|execute|seed", Deploy},
		{"push|push:*", Deploy},
		{"migrate reset", Destroy},
		{"--force-reset|--accept-data-loss", Destroy},
	}},
	{names: "alembic flyway liquibase goose dbmate migrate atlas sqlx diesel knex sequelize sequelize-cli typeorm dbt",
		depth:  1,
		groups: "migrate migration database schema", options: "-c< --config<", trial: "--sql", forms: []form{
			{"... upgrade|up|update|apply|run|stamp", Deploy},
			{"migrate:latest|migrate:up|db:migrate|migration:run|db:seed*|seed:run", Deploy},
			{"migrate !*", Deploy},
			{"... downgrade|down|rollback|redo|revert|undo|*:rollback|*:revert|*:undo*|*:down", Deploy | Destroy},
			{"... drop|reset|drop-all|*:drop", Deploy | Destroy},
		}, refine: func(c *call) {
			if c.name == "flyway" && c.fits("clean") {
				c.Does = Deploy | Destroy
			}
		}},
	{names: "manage.py django-admin django flask rails artisan", depth: 1, groups: "db", trial: "--plan --check --pretend",
		refine: func(c *call) {
			if c.task(wordAt(c.operands, 0)); c.fits("shell|dbshell|runner|console|tinker|r|c") {
				c.Action = nil
			}
			c.scripted = false
		}, forms: []form{
			{"flush|reset_db", Deploy | Destroy},
			{"loaddata|db:schema:load", Deploy},
			{"db upgrade|downgrade", Deploy},
			{"credentials:show|credentials:edit", Secrets},
		}},
}

// describeRedis reads the command in the arguments, or else those on the lines of the input.
func describeRedis(c *call) {
	commands := c.operands[:min(1, len(c.operands))]
	if len(commands) == 0 {
		c.Statements, c.Runs, c.Action = true, []string{"-"}, nil
		if commands = strings.Split(c.Input, "\n"); c.Piped && c.Input == "" {
			c.Does |= Deploy // as for SQL from a pipe
		}
	}
	for _, command := range commands {
		switch verb := strings.ToLower(wordAt(strings.Fields(command), 0)); {
		case among(verb, "flushall flushdb del unlink hdel"):
			c.Does |= Deploy | Destroy
		case among(verb, "set mset hset setex lpush rpush sadd zadd expire rename shutdown"):
			c.Does |= Deploy
		case verb == "eval":
			c.Action = nil
		}
	}
}

// describeSQL reads a client's statements. Those from a file or a pipe may change anything.
func describeSQL(c *call) {
	c.Statements = true
	// An option that has a value for one client can be a switch for another, as -q is for psql.
	values := func(options string) []string {
		return slices.DeleteFunc(c.values(options), func(value string) bool { return value == "" })
	}
	given := values("-c -e -q -Q --c --cmd --command --execute --query")
	if c.Runs = values("-f -i --file --init"); len(given) == 0 && len(c.Runs) == 0 {
		c.Runs = []string{"-"}
	}
	for _, statements := range slices.Concat(given, c.operands, []string{c.Input}) {
		statements = strings.TrimPrefix(statements, "\ufeff") // clients skip a byte order mark
		c.Does |= ofSQL(statements)
		c.describeLoading(statements)
	}
	if c.has("-f --file") || c.Piped && len(given) == 0 && c.Input == "" {
		c.Does |= Deploy
	}
}

const (
	sqlBlock   = `/\*(?:[^*]|\*+[^*/])*\*+/`
	sqlComment = `--.*|` + sqlBlock
	sqlFile    = `[ \t]+('[^'\n]*'|"[^"\n]*"|[^;\s]+)`
	// MySQL's source must begin a statement, because a column of that name can begin a line.
	// Its commands use and source need no semicolon.
	mysqlSources = `(?:\A|;)(?:\s|(?:#|--).*\n|use[ \t][^;\n]*\n|` + sqlBlock + `)*((?:source[ \t]+[^;\n]+\s*)+)`
)

var (
	mongoCall = lazyregexp.New(`\.(drop|delete|remove|insert|update|replace|bulkWrite|create|findOneAnd)\w*\(`)
	sqlText   = lazyregexp.New(`'[^']*'|` + sqlComment)
	// A command with a dot or a backslash is not SQL, so the --csv in ".import --csv" is no comment.
	sqlLoad    = lazyregexp.New(`(?m)^\s*\.(?:(restore)|import)[ \t]+\S`)
	sqlInclude = lazyregexp.New(`(?m)^\s*(?:\.read|\\ir?|\\include(?:_relative)?|\\\.)` + sqlFile)
	// The last alternatives skip MySQL's strings, quoted names and comments.
	sqlSources = lazyregexp.New(`(?i)` + mysqlSources + `|'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60|#.*|` + sqlComment)
	sqlSource  = lazyregexp.New(`(?im)^\s*source` + sqlFile)
	// A statement begins a line, or follows a semicolon or the parentheses of WITH.
	sqlChange = lazyregexp.New(`(?im)(?:^|[;()]|\banalyze\b|\bbegin\b)\s*(?:` +
		`(drop\s+\w+\s|truncate\s+\S|delete\s+from\s|alter\s+table\s+\S+\s+drop\s)|` +
		`(?:insert|replace|merge)\s+(?:\w+\s+){0,2}into\s|update\s+\S+\s+(?:\w+\s+){0,2}set\s|\\?copy\s+\S+\s+from\s|` +
		`(?:create|alter)\s+(?:or|table|index|unique|view|materialized|database|schema|user|role|function|trigger|` +
		`extension|type|policy|sequence|system|virtual|unlogged|procedure|domain)\s|(?:grant|revoke)\s.*\s(?:to|from)\s)`)
)

// ofSQL is what statements do to a database.
func ofSQL(statements string) (does Set) {
	if !strings.ContainsAny(statements, " \t\n") {
		return 0
	}
	for _, found := range sqlChange.FindAllStringSubmatch(sqlText.ReplaceAllString(statements, " "), -1) {
		if does |= Deploy; found[1] != "" {
			does |= Destroy
		}
	}
	return does
}

// describeLoading reads a client's own commands that load a file into the database, or run one.
func (c *call) describeLoading(statements string) {
	for _, found := range sqlLoad.FindAllStringSubmatch(statements, -1) {
		if c.Does |= Deploy; found[1] != "" {
			c.Does |= Destroy
		}
	}
	included := sqlInclude.FindAllStringSubmatch(statements, -1)
	for _, found := range sqlSources.FindAllStringSubmatch(statements, -1) {
		included = append(included, sqlSource.FindAllStringSubmatch(found[1], -1)...)
	}
	for _, found := range included {
		c.Does |= Deploy
		file := strings.Trim(found[1], `'"`)
		c.Files, c.Runs = append(c.Files, file), append(c.Runs, file)
	}
}
