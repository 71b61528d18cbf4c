package git

import "os"

// OfServerHook is the repository whose server-side hook has started this process. It is the administrator's own, so
// git keeps its environment, without which it would refuse a repository that several accounts share.
func OfServerHook() *Repository { return &Repository{env: os.Environ()} }
