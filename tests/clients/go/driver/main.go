// One producer, consumer or admin client of a Go library, driven by ../suite.py:
//
//	driver LIBRARY producer|consumer|share-consumer|admin|registry OPTIONS
//
// OPTIONS is an Options in JSON. Each line of standard input is a call, ["Method", argument...], and its response is
// one line of standard output. The first line of output, before any call, reports whether the client was created.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"reflect"
)

var libraries = map[string]Library{"franz-go": franzGo{}, "sarama": saramaLibrary{}, "kafka-go": kafkaGo{}}

type response struct {
	Result any
	Error  string
	Code   int // Kafka's error code, or 0 if the error has none
}

func main() {
	library, role := libraries[os.Args[1]], os.Args[2]
	var options Options
	check(json.Unmarshal([]byte(os.Args[3]), &options))
	respond := func(result any, err error) {
		out := response{Result: result}
		if err != nil {
			out = response{Error: err.Error(), Code: library.ErrorCode(err)}
		}
		check(json.NewEncoder(os.Stdout).Encode(out))
	}
	client, err := create(library, role, options)
	respond(nil, err)
	for input := json.NewDecoder(os.Stdin); ; {
		var request []json.RawMessage
		err := input.Decode(&request)
		if err == io.EOF {
			return
		}
		check(err)
		respond(call(client, request))
	}
}

func create(library Library, role string, options Options) (any, error) {
	switch role {
	case "producer":
		return library.NewProducer(options)
	case "consumer":
		return library.NewConsumer(options)
	case "share-consumer":
		return &franzShareConsumer{options: options}, nil
	case "admin":
		return library.NewAdmin(options)
	case "registry":
		return newFranzRegistry(options)
	}
	return nil, fmt.Errorf("unknown role %q", role)
}

// call invokes a method that returns a result, an error, both in this order, or nothing.
func call(client any, request []json.RawMessage) (result any, err error) {
	var name string
	check(json.Unmarshal(request[0], &name))
	method := reflect.ValueOf(client).MethodByName(name)
	if !method.IsValid() {
		return nil, fmt.Errorf("%T has no method %s", client, name)
	}
	var arguments []reflect.Value
	for i, text := range request[1:] {
		argument := reflect.New(method.Type().In(i))
		check(json.Unmarshal(text, argument.Interface()))
		arguments = append(arguments, argument.Elem())
	}
	for _, value := range method.Call(arguments) {
		if value.Type() == reflect.TypeFor[error]() {
			err, _ = value.Interface().(error)
		} else {
			result = value.Interface()
		}
	}
	return result, err
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
