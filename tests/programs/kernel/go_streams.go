// Reads and writes of a Go program, which the supervisor serves from shared memory.
package main

import (
	"bytes"
	"fmt"
	"io"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"syscall"
	"time"
)

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// Both ends have been used, so the supervisor offers them.
func pair() (*net.TCPConn, *net.TCPConn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	defer listener.Close()
	near, err := net.Dial("tcp", listener.Addr().String())
	must(err)
	far, err := listener.Accept()
	must(err)
	for _, ends := range [][2]net.Conn{{near, far}, {far, near}} {
		ends[0].Write([]byte{0})
		ends[1].Read([]byte{0})
	}
	return near.(*net.TCPConn), far.(*net.TCPConn)
}

func cause(err error) string {
	if failure, ok := err.(*net.OpError); ok {
		return failure.Err.Error()
	}
	return fmt.Sprint(err)
}

// Sends pieces of all sizes through an echo that starts late, and reads them in other sizes.
func echo(total, largest int) {
	near, far := pair()
	sent, got := make([]byte, total), []byte{}
	rand.Read(sent)
	go func() {
		time.Sleep(20 * time.Millisecond)
		io.Copy(struct{ io.Writer }{far}, struct{ io.Reader }{far})
		far.Close()
	}()
	go func() {
		for rest := sent; len(rest) > 0; {
			count, err := near.Write(rest[:1+rand.Intn(len(rest))%largest])
			must(err)
			rest = rest[count:]
			if total < 100000 && rand.Intn(3) == 0 {
				time.Sleep(time.Millisecond)
			}
		}
		near.CloseWrite()
	}()
	var err error
	for count, buffer := 0, make([]byte, largest); err == nil; {
		count, err = near.Read(buffer[:1+rand.Intn(largest)])
		got = append(got, buffer[:count]...)
	}
	fmt.Println("echo", total, largest, bytes.Equal(sent, got), cause(err))
	near.Close()
}

func main() {
	echo(2000, 7)
	echo(90000, 3000)
	echo(12<<20, 40000)

	near, far := pair()
	buffer := make([]byte, 9)
	near.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	_, err := near.Read(buffer)
	fmt.Println("deadline:", cause(err))

	output, err := exec.Command("echo", "child").Output()
	fmt.Printf("exec: %q %v\n", output, err)

	raw, err := far.SyscallConn()
	must(err)
	time.AfterFunc(10*time.Millisecond, func() { near.Write([]byte("late")) })
	raw.Control(func(descriptor uintptr) {
		must(syscall.SetNonblock(int(descriptor), false))
		count, err := syscall.Read(int(descriptor), buffer)
		fmt.Println("blocking:", count, err)
		must(syscall.SetNonblock(int(descriptor), true))
	})

	near.Write([]byte("last"))
	near.Close()
	must(os.WriteFile("reuses the descriptor", []byte("file"), 0o600))
	output, err = io.ReadAll(far)
	fmt.Printf("closed: %q %v\n", output, err)
	for err == nil {
		_, err = far.Write([]byte("unheard"))
	}
	fmt.Println("write to a closed peer:", cause(err))
	output, err = os.ReadFile("reuses the descriptor")
	fmt.Printf("file: %q %v\n", output, err)
}
