//go:build !linux && !darwin

package process

import "errors"

func describe(int) (name string, parent int, err error) { return "", 0, errors.ErrUnsupported }

func arguments(int) []string { return nil }
