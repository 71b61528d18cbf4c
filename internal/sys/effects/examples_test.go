package effects

// examples has commands by all that they do.
var examples = map[Set]string{
	Read: `cat -n a ¦ /bin/ls -la ¦ head -20 a ¦ tail -n +2 a ¦ wc -l a ¦ nl -ba a ¦ sort -rn -k2 a ¦ uniq -c a
		cut -d: -f1 a ¦ tr -d x ¦ base64 -d ¦ xxd -l 32 a ¦ tree -L 2 ¦ du -sh . ¦ stat a ¦ file a ¦ diff -u a b
		date +%s ¦ true ¦ sleep 1 ¦ echo --- ¦ echo 'exit: $?' ¦ echo ${API_TOKEN:+set} ¦ echo $TOKEN_FILE
		echo $CACHE_KEY $SORT_KEY ¦ gh repo view git@github.com:a/b
		printf '%s\n' a=b ¦ [ -f a ] ¦ set -euo pipefail ¦ printenv PATH ¦ command -v git ¦ which go ¦ cd a
		read -r line ¦ xargs -0 -n1 rm ¦ echo git push ¦ bash -n deploy.sh ¦ node --version
		grep -rniE 'a|b' --include=*.go . ¦ grep -A3 -e -x a ¦ rg -n --hidden -g !a b ¦ fd -e go
		find . -name -delete ¦ find . ( -name a -o -type f ) -exec rm {} + ¦ sed -n 1,20p a
		sed -n '/^func w/,/^}/{p;}' a ¦ sed -E 's/[^/]*w/e/g' ¦ awk 'NR>1 && /a|b/ {print $1}' a
		jq -r '.env | .[]' a ¦ jq --arg a b . c ¦ gofmt -l . ¦ go list -m all ¦ go env GOPATH ¦ go version
		go doc -all fmt ¦ git status -sb ¦ git -C a --no-pager log --oneline -5 ¦ git diff --stat --text a..b
		git -c color.ui=false diff ¦ git show HEAD:a ¦ git branch ¦ git branch -avv ¦ git branch --list a*
		git tag -l v* ¦ git branch --contains abc ¦ git stash list ¦ git stash show -p ¦ git remote -v
		git remote get-url origin ¦ git reflog -5 ¦ git config --get user.name ¦ git config user.name
		git worktree list ¦ git grep -n push ¦ git blame -L 1,5 a ¦ git log --grep push
		git symbolic-ref --short HEAD ¦ git merge-base a b ¦ git cat-file -p HEAD ¦ git --version
		gh pr view 1 --json title -q .title ¦ gh pr view --comments ¦ gh run view 1 --log-failed ¦ gh pr checks
		glab mr list ¦ gh api repos/a/b/pulls --paginate ¦ gh api -X GET search/issues -f q=a
		gh api graphql -f 'query={ viewer { login } }' ¦ gh search issues delete ¦ gh auth status
		gh pr diff https://github.com/a/b/pull/1`,

	0: `./cat a ¦ /tmp/bin/git status ¦ sed -i s/a/b/ a ¦ sed -ni p a ¦ sed --in-pl p a ¦ sed 'w b' a ¦ sed s/a/b/w_c
		sed s/a/b/e ¦ sed -f script ¦ sed '1r /x' ¦ sed -e p -e 'W b' ¦ sed 's/[/]/a/w b/' ¦ awk '{print > "b"}'
		awk '{print | "sh"}' ¦ awk 'BEGIN{"x" | getline}' ¦ awk 'BEGIN{ARGV[1]="/x"}' ¦ awk -f p ¦ awk -i inplace 1 a
		find . -fprint a ¦ find . -ok x ; ¦ find . -exec true ; -fls a ¦ sort -o a ¦ sort -ro a
		sort --compress-program=x ¦ uniq a b ¦ uniq a -c ¦ xxd a b ¦ base64 -o a ¦ tree -o a ¦ tree -R -L 1
		tree -Lo 1 a ¦ file -C ¦ date -s now ¦ date 0101 ¦ hostname a ¦ rg --pre x a ¦ rg -z a ¦ fd -x touch
		jq -n env.HOME ¦ jq -f a ¦ wc --files0=a ¦ sha256sum -c a ¦ printf -v PATH a ¦ printf %n PATH ¦ read PATH
		test -v a[1] ¦ set -a ¦ gofmt -w . ¦ go env -w A=b ¦ go list -toolexec x ¦ go vet ¦ git diff --output=a
		git log --outp a ¦ git diff --ext-diff ¦ git -c core.pager=x log ¦ git --exec-path=a status
		git --git-dir a status ¦ git -p log ¦ git grep -Ox a ¦ git branch new ¦ git branch -d old ¦ git branch -u a
		git branch --unset-upstream ¦ git tag v1 ¦ git config a.b c ¦ git config --unset a.b ¦ git config edit
		git config a.b c --get ¦ git shortlog -n --output=a ¦ git diff --src-prefix -- --output=a ¦ sed 'w b' -ep
		gh mr list ¦ git symbolic-ref HEAD a ¦ git remote add a b ¦ git stash ¦ git stash -m list ¦ gh pr view --web
		gh pr view -q env.A ¦ gh api https://example.com/a ¦ gh pr list -R example.com/a/b ¦ gh pr checkout 1
		gh repo clone a/b ¦ gh repo view git@example.com:a/b ¦ gh issue list -R git@example.com:a/b
		go list -m -versions example.com/a ¦ go list -m example.com/a@latest ¦ go list -m -u all
		git config --global --list

		git stash push ¦ git commit -m 'git push' ¦ git push --dry-run ¦ git push -nf ¦ git push --help
		git merge --abort ¦ git pull ¦ git rebase main ¦ git reset HEAD~1 ¦ git checkout main
		git checkout -b fix/a.b origin/main ¦ git checkout v1.2 ¦ git checkout release/1.x ¦ git restore --staged a
		git clean -nd ¦ git rm a ¦ git worktree remove a ¦ gh pr merge --help ¦ rm -rf build /tmp/a
		find /tmp/a -delete ¦ dd if=a of=/dev/null ¦ rsync -a --delete a/ /tmp/b ¦ scp host:a .
		npm publish --dry-run ¦ npm install release ¦ npm run build:release ¦ npm run test:deploy ¦ pnpm rm a
		pnpm prune ¦ yarn add deploy ¦ make -n deploy ¦ make release-notes ¦ make clean ¦ cargo build --release
		./gradlew assembleRelease ¦ ./gradlew publishToMavenLocal :a:testReleaseUnitTest ¦ goreleaser --version
		pytest tests/test_deploy.py ¦ python deploy_test.py ¦ go test ./deploy ¦ mkdir deploy ¦ man git push
		docker compose down ¦ docker run --rm -v a:b image ¦ docker ps ¦ kubectl get pods
		kubectl apply -f a --dry-run=client ¦ helm template a ¦ terraform plan -destroy ¦ aws s3 ls
		aws s3 cp s3://a/b . ¦ gcloud config set project a ¦ gcloud run services list ¦ gcloud deploy releases list
		vercel ls ¦ fly status ¦ systemctl status a ¦ curl -sSL example.com ¦ curl -G -d a=b example.com
		curl -X POST localhost:$PORT/a ¦ curl -d a http://[::1]:80/ ¦ curl -d a -H 'A: b' http://127.0.0.1/
		http POST :3000/a b=c ¦ http example.com a==b ¦ ssh -T git@github.com ¦ psql -c 'select updated from t'
		sqlite3 a.db '.schema b' ¦ sqlite3 :memory: '.read a.sql'
		sqlite3 /tmp/a.db 'drop table a' ¦ prisma migrate status ¦ alembic history ¦ python manage.py makemigrations
		rails db:migrate:status ¦ env A=b x ¦ export A=b ¦ acme list delete ¦ acme env ¦ acme deploy --help
		sudo git push ¦ pass ¦ perl -0pi -e 's/a/push/' b ¦ ./run.sh ¦ git fetch origin a:a ¦ git mv a b
		git fetch origin +a:refs/remotes/origin/a ¦ git checkout feature/next.js ¦ git checkout dependabot/npm/chart.js
		node src/upload.js ¦ ./deploy/test.sh ¦ bash release/notes.sh ¦ target/release/app ¦ ./gradlew spotlessApply
		make apply-patches ¦ docker compose config -q ¦ docker build --cache-from type=registry,ref=a . ¦ cp a b
		yarn workspaces foreach -A run build ¦ find . -name *.pyc -delete ¦ Remove-Item -Recurse build
		find . ( -name *.pyc -o -name a.pyc ) -type f -delete`,

	Publish: `git push ¦ git -C a push -u origin HEAD:main ¦ git -c a=b push ¦ ./git push ¦ GIT push
		git push -o --dry-run ¦ git push --dry-run --no-dry-run ¦ git push -n --no-dry-run ¦ git --unheard-of a push
		git subtree push -P a b c ¦ jj git push ¦ gh pr create --title --help ¦ gh pr create -t --help
		gh -R a/b issue comment 1 -b c ¦ gh release create v1 ¦ glab mr create ¦ gh api repos/a/b/issues -f title=c
		gh api -XPATCH a ¦ gh api graphql -f 'query=mutation { a }' ¦ gh api graphql -f query=$Q ¦ npm publish
		pnpm -r publish ¦ yarn npm publish ¦ cargo +stable publish ¦ python3.12 -m twine upload a ¦ uv publish
		gem push a ¦ docker push a ¦ docker buildx build --push . ¦ make test release ¦ npm run publish:prod
		./gradlew :a:publish ¦ bash scripts/release.sh ¦ yarn changeset publish ¦ aws s3 cp a s3://b
		curl -d a example.com ¦ curl -sXPUT example.com ¦ curl -d a localhost@example.com ¦ curl --json {} $URL
		wget --post-data=a example.com ¦ http example.com a=b ¦ acme git push ¦ acme --quiet exec -- git push
		acme publish ¦ mise exec node@22 -- npm publish ¦ acme sh -c 'cd a && git push' ¦ goreleaser release --clean
		cargo xtask release ¦ bash scripts/release/prod.sh ¦ yarn workspace web npm publish
		yarn workspaces foreach -A --from a npm publish ¦ docker buildx build -o type=registry .`,

	Publish | Destroy: `git push -f ¦ git push -fu origin a ¦ git push origin +a ¦ git push origin :a
		git push --mirror ¦ git push --force-with-lease=a ¦ git push --del origin a ¦ git push origin a --force-w
		gh api -X DELETE a ¦ curl -X DELETE example.com/a ¦ npm unpublish a ¦ aws s3 sync . s3://a --delete`,

	Merge:           "git merge a ¦ git merge --no-ff -m --abort a ¦ hg merge",
	Publish | Merge: "gh pr merge 1 --squash ¦ glab mr merge ¦ acme pr merge 1 ¦ gh api -X PUT repos/a/b/pulls/1/merge",

	Deploy: `kubectl -n a apply -f b ¦ kubectl apply --dry-run=none -f b ¦ kubectl rollout restart a
		helm upgrade a b ¦ terraform -chdir=a apply ¦ pulumi up ¦ aws --profile a lambda update-function-code
		gcloud run deploy a ¦ gcloud app deploy ¦ az webapp restart ¦ fly deploy ¦ vercel ¦ vercel --prod
		wrangler@3 pages deploy a ¦ ansible-playbook a.yml ¦ ssh a ls ¦ systemctl restart a ¦ scp a b:c
		rsync -av a b:c ¦ ./deploy.sh --dry-run ¦ npm run deploy --dry-run ¦ pnpm deploy:prod ¦ npm -w web run deploy
		make build-and-deploy ¦ mvn clean deploy ¦ mise run deploy ¦ gh workflow run a ¦ acme site deploy
		psql -c 'UPDATE a SET b = 1' ¦ psql -f a.sql ¦ mysql -e 'insert into a values (1)'
		sqlite3 a.db '.read a.sql' ¦ sqlite3 a.db '.import --csv a.csv b' ¦ psql -c '\i a.sql'
		psql -c '\include_relative a.sql' ¦ mysql -e 'source a.sql' ¦ mysql -e 'use a; SOURCE b.sql' ¦ mysql -e '\. a.sql'
		pnpm prisma migrate deploy ¦ uv run alembic upgrade head ¦ python manage.py migrate
		bundle exec rails db:migrate ¦ php artisan migrate ¦ ./deploy/prod.sh ¦ node scripts/deploy/index.js
		./run.sh deploy ¦ yarn workspaces foreach run deploy ¦ make tf-apply ¦ make -C infra apply
		cargo run --bin deploy ¦ run-s build deploy`,

	Deploy | Destroy: `kubectl delete pod a ¦ helm uninstall a ¦ terraform destroy ¦ terraform apply -destroy
		aws s3 rm s3://a/b ¦ gcloud sql instances delete a ¦ az group delete -n a ¦ fly apps destroy a ¦ just db-reset
		prisma migrate reset ¦ dropdb a ¦ psql -c 'drop table a' ¦ sqlite3 a.db 'DELETE FROM a' ¦ redis-cli FLUSHALL
		acme psql -U a -c 'TRUNCATE b' ¦ rsync -a --delete a b:c ¦ sqlite3 a.db '.restore b.db'`,

	Deploy | Spend: "aws ec2 run-instances ¦ gcloud compute instances create a ¦ az vm create ¦ fly apps create a",
	Spend:          "stripe refunds create",

	Secrets: `env ¦ printenv ¦ set ¦ export -p ¦ printenv API_KEY ¦ echo $GITHUB_TOKEN ¦ printf %s ${DB_PASSWORD}
		jq -n env ¦ gh auth token ¦ gh auth status -t ¦ gh secret set A ¦ git credential fill ¦ vault kv get a
		op read a ¦ sops -d a ¦ security find-generic-password -w ¦ kubectl get secret/a -o yaml
		aws secretsmanager get-secret-value ¦ heroku config ¦ gcloud auth print-access-token
		gcloud secrets versions access latest ¦ docker compose -f a config ¦ docker-compose config`,

	Destroy: `rm a ¦ rm -rf build src ¦ rm ¦ /bin/rm a --help ¦ shred -n 1 a ¦ truncate -s 0 a ¦ dd of=a
		find . -name a -delete ¦ rsync -a --delete a b ¦ git reset --hard ¦ git reset --har ¦ git clean -fdx
		git checkout . ¦ git checkout -- a ¦ git checkout main a ¦ git checkout src/a.go ¦ git checkout -f main
		git restore a ¦ git restore -SW a ¦ git branch -D a ¦ git branch -df a ¦ git branch -M a ¦ git checkout -B a
		git checkout docs ¦ git stash drop ¦ git stash clear ¦ git worktree remove --force a ¦ git reflog expire --all
		git rm -f a ¦ git switch --discard-changes a ¦ gh repo delete a/b ¦ docker volume rm a ¦ docker system prune
		docker compose -f a down -v ¦ docker-compose down --volumes ¦ fd a -x rm ¦ acme purge ¦ acme cache delete a
		acme rm -rf a ¦ git mv -f a b ¦ git fetch origin +main:dev ¦ git fetch -f origin main:main ¦ git rebase --skip
		git worktree add -B main a ¦ git reset --merge ¦ Remove-Item -Recurse -Force src ¦ del a ¦ cp /dev/null a
		find . -delete -name *.pyc ¦ find . ! -name *.pyc -delete ¦ find . -name *.pyc -o -delete
		find . ( -name *.pyc -o -type f ) -delete ¦ find . ! ( -name *.pyc ) -delete ¦ find -L . -name *.pyc -delete`,
}
