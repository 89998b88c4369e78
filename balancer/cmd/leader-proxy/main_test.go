//go:build linux

package main

// The tests run the proxy as a process, as its users do. That process is the test binary itself, so it has the race detector
// if the tests have. This file starts it, and tests its flags and its socket.

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"etcdsim-balancer/internal/etcdtest"
)

// secret is part of every key and value in these tests.
const secret = "s3cret"

var (
	must       = etcdtest.Must
	eventually = etcdtest.Eventually
)

func TestMain(m *testing.M) {
	if os.Getenv("RUN_AS_LEADER_PROXY") != "" {
		syscall.Umask(0) // The socket must be private even so.
		main()
		return
	}
	os.Exit(m.Run())
}

// launch starts the program. After the test it checks that the program has printed no key or value, and has had no data race.
func launch(t *testing.T, args ...string) *etcdtest.Process {
	t.Helper()
	return launchBuild(t, os.Args[0], args...)
}

// launchBuild is like launch, for any build of the program.
func launchBuild(t *testing.T, program string, args ...string) *etcdtest.Process {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.Env = append(os.Environ(), "RUN_AS_LEADER_PROXY=1", "GORACE=atexit_sleep_ms=0")
	process, err := etcdtest.StartProcess(cmd)
	must(t, err)
	t.Cleanup(func() {
		process.Kill()
		if strings.Contains(process.Output(), secret) || strings.Contains(process.Output(), "DATA RACE") {
			t.Error("the proxy has printed a key, a value or a data race")
		}
		if t.Failed() {
			t.Logf("leader-proxy %s\n%s", strings.Join(args, " "), process.Output())
		}
	})
	return process
}

// shortFolder is like t.TempDir, whose name can be too long for a socket.
func shortFolder(t *testing.T) string {
	folder, err := os.MkdirTemp("", "proxy")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(folder) })
	return folder
}

type runningProxy struct {
	*etcdtest.Process
	socket string
}

// startProxy returns as soon as the socket exists.
func startProxy(t *testing.T, urls []string, flags ...string) *runningProxy {
	t.Helper()
	socket := filepath.Join(shortFolder(t), "etcd.sock")
	process := launch(t, append([]string{"--listen", socket, "--endpoints", strings.Join(urls, ",")}, flags...)...)
	eventually(t, "the socket exists", func(context.Context) error {
		_, err := os.Stat(socket)
		return err
	})
	return &runningProxy{Process: process, socket: socket}
}

func (p *runningProxy) client(t *testing.T, options ...grpc.DialOption) *clientv3.Client {
	return etcdtest.NewClient(t, []string{"unix://" + p.socket}, options...)
}

// awaitLog returns the first match of a pattern in the proxy's log, and its groups.
func (p *runningProxy) awaitLog(t *testing.T, pattern string) (match []string) {
	t.Helper()
	eventually(t, "the log has "+pattern, func(context.Context) error {
		if match = regexp.MustCompile(pattern).FindStringSubmatch(p.Output()); match == nil {
			return errors.New("no match")
		}
		return nil
	})
	return match
}

var withMetrics = []string{"--metrics-address", "127.0.0.1:0"}

// metrics returns each sample by its name and labels, without the prefix leader_proxy_. The proxy needs withMetrics.
func (p *runningProxy) metrics(t *testing.T) map[string]float64 {
	t.Helper()
	response, err := http.Get(p.awaitLog(t, `metrics are at (\S+)\n`)[1])
	must(t, err)
	defer response.Body.Close()
	scrape, err := io.ReadAll(response.Body)
	must(t, err)
	if strings.Contains(string(scrape), secret) {
		t.Errorf("the metrics have a key or value:\n%s", scrape)
	}
	samples := map[string]float64{}
	for _, match := range regexp.MustCompile(`(?m)^leader_proxy_(\S+) (\S+)$`).FindAllStringSubmatch(string(scrape), -1) {
		samples[match[1]], err = strconv.ParseFloat(match[2], 64)
		must(t, err)
	}
	return samples
}

// expectExit runs the program to its end.
func expectExit(t *testing.T, code int, printed string, args ...string) {
	t.Helper()
	process := launch(t, args...)
	if got := process.Wait(); got != code || !strings.Contains(process.Output(), printed) {
		t.Errorf("got exit code %d and %q, want %d and %q", got, process.Output(), code, printed)
	}
}

func TestBadFlags(t *testing.T) {
	t.Parallel()
	folder := shortFolder(t)
	notPEM := filepath.Join(folder, "empty.pem")
	must(t, os.WriteFile(notPEM, nil, 0o600))
	const plain, secure = "--listen s --endpoints http://a:1 ", "--listen s --endpoints https://a:1 "
	for args, want := range map[string]string{
		"":                                     "--listen is required",
		"--listen s":                           "--endpoints is required",
		"--lisen s":                            "not defined: -lisen",
		"--listen 127.0.0.1:2379":              "expected the path of a Unix socket",
		"--listen unix:///s":                   "expected the path of a Unix socket",
		"--listen @s":                          "expected the path of a Unix socket",
		"--listen " + strings.Repeat("s", 107): "at most 106 bytes",
		"--listen s --check alive":             "expected live or ready",
		"--listen s --check live --check-timeout 0s":     "above 0",
		"--listen s --endpoints a:2379":                  `found "a:2379"`,
		"--listen s --endpoints http://a":                `found "http://a"`,
		"--listen s --endpoints http://a:99999":          `found "http://a:99999"`,
		"--listen s --endpoints http://a:1/v3":           `found "http://a:1/v3"`,
		"--listen s --endpoints http://a:1,":             `found ""`,
		"--listen s --endpoints http://u:s3cret@a:1":     "without a user name",
		"--listen s --endpoints http://a:1,http://a:1":   "twice",
		"--listen s --endpoints http://a:1,https://b:1":  "expected http:// as before",
		plain + "http://b:1":                             "unexpected argument",
		plain + "--policy leader":                        `found "leader"`,
		plain + "--metrics-address 9090":                 "expected HOST:PORT",
		plain + "--cacert f":                             "no effect with http://",
		secure + "--cert f":                              "both --cert and --key",
		secure + "--cacert " + folder + "/none":          "no such file",
		secure + "--cacert " + notPEM:                    "no PEM certificate",
		secure + "--cert " + notPEM + " --key " + notPEM: "PEM data",
	} {
		_, err := parseFlags(strings.Fields(args))
		var usage *usageError
		if !errors.As(err, &usage) || usage.hint == "" || !strings.Contains(usage.message, want) || strings.Contains(usage.message, secret) {
			t.Errorf("%q: got %v, want a usage error with %q and a hint", args, err, want)
		}
	}
	expectExit(t, 2, "error: --listen is required\nhint: for example,")
	expectExit(t, 0, "Usage:", "--help")
}

func TestSocket(t *testing.T) {
	t.Parallel()
	url := startFakeMember(t, echo).url
	first := startProxy(t, []string{url})
	flags := []string{"--listen", first.socket, "--endpoints", url}
	checkLive := []string{"--listen", first.socket, "--check", "live", "--check-timeout", etcdtest.Patience.String()}

	file, err := os.Stat(first.socket)
	must(t, err)
	if file.Mode() != fs.ModeSocket|0o600 {
		t.Errorf("the socket has the mode %v", file.Mode())
	}

	// A second proxy leaves the socket to the first.
	expectExit(t, 1, "another process listens on it", flags...)
	expectExit(t, 0, "", checkLive...)
	if strings.Contains(first.Output(), "metrics") {
		t.Error("metrics are on by default")
	}

	// After a crash, the next proxy replaces the socket. It removes the socket when it is told to stop.
	first.Kill()
	expectExit(t, 1, "no proxy responds", "--listen", first.socket, "--check", "live", "--check-timeout", "100ms")
	second := launch(t, flags...)
	expectExit(t, 0, "", checkLive...)
	second.Signal(syscall.SIGTERM)
	code := second.Wait()
	if left, _ := os.ReadDir(filepath.Dir(first.socket)); code != 0 || len(left) > 0 {
		t.Errorf("after SIGTERM: exit code %d, and the folder has %v", code, left)
	}

	// Any other file is left alone.
	must(t, os.WriteFile(first.socket, []byte("precious"), 0o600))
	expectExit(t, 2, "is not a socket", flags...)
	if content, _ := os.ReadFile(first.socket); string(content) != "precious" {
		t.Errorf("the file now holds %q", content)
	}
	expectExit(t, 2, "no such file or directory", "--listen", first.socket+".d/s", "--endpoints", url)
}
