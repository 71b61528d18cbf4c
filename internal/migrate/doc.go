// Package migrate converts a data directory of an earlier format to the current one.
package migrate
