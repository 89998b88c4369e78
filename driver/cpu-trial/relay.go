package main

import (
	"net"
	"slices"
	"time"
)

// relay passes each connection of the listener on to target, and holds the data back by delay() in each direction.
func relay(listener net.Listener, target string, delay func() time.Duration) {
	for {
		in, err := listener.Accept()
		if err != nil {
			return
		}
		out, err := net.Dial("tcp", target)
		if err != nil {
			in.Close()
			continue
		}
		go copyLater(in, out, delay)
		go copyLater(out, in, delay)
	}
}

func copyLater(from, to net.Conn, delay func() time.Duration) {
	type chunk struct {
		due  time.Time
		data []byte
	}
	chunks := make(chan chunk, 4096)
	defer close(chunks)
	go func() {
		defer to.Close()
		for each := range chunks {
			time.Sleep(time.Until(each.due))
			to.Write(each.data)
		}
	}()
	buffer := make([]byte, 1<<16)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		chunks <- chunk{time.Now().Add(delay()), slices.Clone(buffer[:n])}
	}
}
