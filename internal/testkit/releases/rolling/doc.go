// Package rolling tests a rolling upgrade: four node processes go from the release 7a5c163
// to the current build, one at a time and under load. The package has only tests.
//
// The test builds both programs, so it is a campaign that "go test ./..." skips:
//
//	DELIBERD_LONG=1 go test -v -timeout 30m .
//
// The release is built from the git history. To save that time, name a program built from
// 7a5c163 in DELIBERD_RELEASE_BINARY. With neither, as in a source archive, the test is
// skipped, unless CI is set: then it fails.
//
// BenchmarkOverload uses the same processes to measure either build under overload.
package rolling
