//go:build !js

package main

import (
	"bufio"
	"fmt"
	"os"
)

func main() {
	for in := bufio.NewReader(os.Stdin); ; {
		line, err := in.ReadBytes('\n')
		if err != nil {
			return
		}
		fmt.Printf("%s\n", handle(line))
	}
}
