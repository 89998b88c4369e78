package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// A usage is what some processes have used so far, by the kernel's counters. The members come first, and this program last.
type usage struct {
	CPUUs  []float64 `json:"cpuUs"`
	Reads  []float64 `json:"reads"`  // system calls
	Writes []float64 `json:"writes"` // system calls
}

func (c *cluster) usage() usage {
	var pids []int
	for _, m := range c.members {
		pids = append(pids, m.process.Process.Pid)
	}
	var u usage
	for _, pid := range append(pids, os.Getpid()) {
		u.CPUUs = append(u.CPUUs, cpuUs(pid))
		u.Reads = append(u.Reads, ioCounter(pid, "syscr:"))
		u.Writes = append(u.Writes, ioCounter(pid, "syscw:"))
	}
	return u
}

// subtract leaves what was used after the earlier reading.
func (u usage) subtract(earlier usage) {
	for i := range u.CPUUs {
		u.CPUUs[i] -= earlier.CPUUs[i]
		u.Reads[i] -= earlier.Reads[i]
		u.Writes[i] -= earlier.Writes[i]
	}
}

func cpuUs(pid int) (used float64) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	for _, file := range files {
		var ns float64
		text, _ := os.ReadFile(file) // A thread may have ended meanwhile.
		fmt.Sscan(string(text), &ns)
		used += ns / 1000
	}
	return used
}

func ioCounter(pid int, name string) (count float64) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	_, rest, _ := strings.Cut(string(text), name)
	fmt.Sscan(rest, &count)
	return count
}

// A recording is one of the leader's pages below /debug/pprof/, such as "trace?seconds=2", and the file to which it is saved.
type recording struct{ Page, File string }

func (r recording) save(ctx context.Context, leader *member) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, leader.url+"/debug/pprof/"+r.Page, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	data, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	return os.WriteFile(r.File, data, 0o644)
}
