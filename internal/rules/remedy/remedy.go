// Package remedy knows the actions that stop or undo the filling of disks. Neither a debt of stored bytes nor a
// full disk refuses them, because nothing else could end either.
package remedy

var kinds = map[string]bool{}

// Declare makes a kind of action a remedy, and returns it. Call it only while the program initializes.
func Declare[K ~string](kind K) K {
	kinds[string(kind)] = true
	return kind
}

// Is reports whether a kind of action is a remedy. Anybody can name such a kind, so the caller bounds what it admits.
func Is(kind string) bool { return kinds[kind] }
