package proxy

// This file creates and removes the proxy's Unix socket. Whoever can open the socket has the rights of the proxy's certificate.

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// draftSuffix marks a socket that is not listening yet.
const draftSuffix = "~"

// MaxSocketPath is the length in bytes of the longest path that Listen accepts. The system's limit includes a final NUL.
const MaxSocketPath = len(syscall.RawSockaddrUnix{}.Path) - 1 - len(draftSuffix)

// ErrInUse means that another process listens on the socket.
var ErrInUse = errors.New("another process listens on it")

// Listen creates a socket that only its owner can use, and that accepts connections from the moment it exists. It replaces a
// socket that a crash has left behind, and nothing else. Closing the listener removes the socket.
func Listen(path string) (net.Listener, error) {
	// Without the lock, two proxies that start together could both find the socket stale, and one would remove the other's.
	unlock, err := lockFolder(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer unlock()
	draft := path + draftSuffix
	for _, each := range []string{path, draft} {
		if err := removeStale(each); err != nil {
			return nil, err
		}
	}

	// A chmod after the fact would leave a moment in which others could connect.
	previousMask := syscall.Umask(0o177)
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Net: "unix", Name: draft})
	syscall.Umask(previousMask)
	if err != nil {
		return nil, err
	}
	file, err := os.Lstat(draft)
	if err == nil {
		err = os.Rename(draft, path)
	}
	if err != nil {
		listener.Close()
		return nil, err
	}
	listener.SetUnlinkOnClose(false)
	return &socket{Listener: listener, path: path, file: file}, nil
}

func lockFolder(path string) (unlock func() error, err error) {
	folder, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(folder.Fd()), syscall.LOCK_EX); err != nil {
		folder.Close()
		return nil, fmt.Errorf("locking %s: %w", path, err)
	}
	return folder.Close, nil
}

// removeStale removes a socket on which nobody listens. It fails if anything else is at the path.
func removeStale(path string) error {
	file, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if file.Mode().Type() != fs.ModeSocket {
		return fmt.Errorf("%s exists and is not a socket", path)
	}
	conn, err := net.Dial("unix", path)
	if err == nil {
		conn.Close()
		return fmt.Errorf("%s: %w", path, ErrInUse)
	}
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("cannot tell whether the socket is in use: %w", err)
	}
	return os.Remove(path)
}

type socket struct {
	net.Listener
	path   string
	file   fs.FileInfo
	remove sync.Once
}

// Close removes the socket while it still listens, so that no successor can have taken it for stale and put its own there.
func (s *socket) Close() error {
	s.remove.Do(func() {
		if file, err := os.Lstat(s.path); err == nil && os.SameFile(file, s.file) {
			os.Remove(s.path)
		}
	})
	return s.Listener.Close()
}
