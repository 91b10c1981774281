// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The Go client's part in test_clients.py:  client URL [roll | watch | pull | work]
package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

const wait = 20 * time.Second

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Sends requests until standard input ends, and names each server that it uses.
func roll(connection *nats.Conn) {
	var isOver atomic.Bool
	go func() {
		must(io.ReadAll(os.Stdin))
		isOver.Store(true)
	}()
	for server := ""; !isOver.Load(); time.Sleep(time.Millisecond) {
		must(connection.Request("c.echo", nil, wait))
		if now := connection.ConnectedAddr(); now != "" && now != server {
			server = now
			fmt.Println(server)
		}
	}
}

// For each two lines of input: connects, and says whether the connection has survived.
func watch() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		connection := must(nats.Connect(os.Args[1], nats.Timeout(wait), nats.ReconnectWait(1), nats.ReconnectJitter(1, 1)))
		fmt.Println("ready")
		lines.Scan()
		for connection.FlushTimeout(200*time.Millisecond) != nil && !connection.IsClosed() {
			time.Sleep(time.Millisecond)
		}
		fmt.Println(map[bool]string{true: "closed", false: "open"}[connection.IsClosed()])
		connection.Close()
	}
}

// Makes each JetStream call that Troupe offers.
func pull(connection *nats.Conn) {
	const subject = "troupe.append.go"
	js := must(connection.JetStream(nats.MaxWait(wait)))
	must(js.AccountInfo())
	must(js.AddStream(&nats.StreamConfig{Name: "go", Subjects: []string{subject}}))
	must(js.PullSubscribe(subject, "defaults"))
	must(js.PullSubscribe(subject, "billing", nats.MaxAckPending(1), nats.DeliverNew()))
	for _, body := range []string{"a", "a", "b"} {
		receipt := must(js.Publish(subject, []byte(body), nats.MsgId(body)))
		fmt.Println(receipt.Stream, receipt.Sequence, receipt.Duplicate)
	}
	// The second time, the library compares the settings.
	consumer := must(js.PullSubscribe(subject, "billing", nats.MaxAckPending(1), nats.DeliverNew()))
	next := func() *nats.Msg {
		entry := must(consumer.Fetch(1))[0]
		about := must(entry.Metadata())
		fmt.Println(about.Stream, about.Consumer, string(entry.Data), about.Sequence.Stream, about.NumDelivered)
		return entry
	}
	must(0, next().NakWithDelay(time.Millisecond))
	must(0, next().Term())
	last := next()
	must(0, last.InProgress())
	must(0, last.AckSync())
}

// Prints and acknowledges entries until it is killed.
func work(connection *nats.Conn) {
	consumer := must(must(connection.JetStream(nats.MaxWait(wait))).PullSubscribe("troupe.append.jobs", "workers"))
	for fmt.Println("ready"); ; {
		entries, _ := consumer.Fetch(5, nats.MaxWait(500*time.Millisecond))
		for _, entry := range entries {
			time.Sleep(2 * time.Millisecond)
			fmt.Println(string(entry.Data))
			_ = entry.Ack()
		}
	}
}

func main() {
	if os.Args[len(os.Args)-1] == "watch" {
		watch()
		return
	}
	connection := must(nats.Connect(os.Args[1], nats.Timeout(wait)))
	if len(os.Args) > 2 {
		map[string]func(*nats.Conn){"roll": roll, "pull": pull, "work": work}[os.Args[2]](connection)
		return
	}
	jobs := must(connection.QueueSubscribeSync("jobs", "workers"))
	questions := must(connection.SubscribeSync("questions"))
	fmt.Println(string(must(connection.Request("c.echo", []byte("hello"), wait)).Data))
	if _, err := connection.Request("nobody", nil, wait); err == nats.ErrNoResponders {
		fmt.Println("no responders")
	}
	question := must(questions.NextMsg(wait))
	must(0, question.Respond([]byte("an answer")))
	fmt.Println(string(question.Data))
	fmt.Println(string(must(jobs.NextMsg(wait)).Data))
	connection.Close()
}
