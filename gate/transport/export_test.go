package transport

var CommandWithPatience = command
