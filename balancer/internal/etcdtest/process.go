//go:build linux

package etcdtest

// This file starts processes that cannot outlive their parent, and keeps their output.

import (
	"bytes"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

// A Process is a running or ended child process.
type Process struct {
	cmd   *exec.Cmd
	ended chan struct{}

	mu     sync.Mutex
	output bytes.Buffer
}

// StartProcess starts a command. The caller must kill it.
func StartProcess(cmd *exec.Cmd) (*Process, error) {
	p := &Process{cmd: cmd, ended: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = p, p
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		cmd.Wait()
		close(p.ended)
	}()
	return p, nil
}

// Write takes the process's stdout and stderr.
func (p *Process) Write(data []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.output.Write(data)
}

// Output returns what the process has printed so far.
func (p *Process) Output() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.output.String()
}

// PID returns the process's ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Signal does nothing if the process has ended.
func (p *Process) Signal(signal syscall.Signal) { p.cmd.Process.Signal(signal) }

// Kill ends the process, and waits until it is gone.
func (p *Process) Kill() {
	p.Signal(syscall.SIGKILL)
	<-p.ended
}

// Wait returns the exit code. It kills a process that takes longer than Patience, and returns -1 then.
func (p *Process) Wait() int {
	deadline := time.AfterFunc(Patience, p.Kill)
	defer deadline.Stop()
	<-p.ended
	return p.cmd.ProcessState.ExitCode()
}
