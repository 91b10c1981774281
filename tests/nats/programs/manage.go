// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Creates, updates, inspects and lists the stream "go", and deletes a consumer in both of the library's ways.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	connection := must(nats.Connect(os.Args[1]))
	js := must(jetstream.New(connection))
	must(js.AccountInfo(ctx))
	must(js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "go", Subjects: []string{"troupe.append.go"}}))
	must(js.Publish(ctx, "troupe.append.go", []byte("a")))
	must(js.CreateConsumer(ctx, "go", jetstream.ConsumerConfig{Durable: "c"}))
	stream := must(js.Stream(ctx, "go"))
	must(must(stream.Consumer(ctx, "c")).Next())
	state := must(js.UpdateStream(ctx, stream.CachedInfo().Config)).CachedInfo().State
	fmt.Println("state", state.Msgs, state.Consumers)
	for name := range js.StreamNames(ctx).Name() {
		fmt.Println("name", name)
	}
	for info := range js.ListStreams(ctx).Info() {
		fmt.Println("listed", info.Config.Name, info.State.LastSeq)
	}
	must(0, stream.DeleteConsumer(ctx, "c"))
	must(0, must(must(connection.JetStream()).PullSubscribe("troupe.append.go", "c")).Unsubscribe())
	if errors.Is(stream.DeleteConsumer(ctx, "c"), jetstream.ErrConsumerNotFound) {
		fmt.Println("deleted")
	}
}
