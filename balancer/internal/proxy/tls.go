package proxy

// This file sets up TLS to the members, with certificates that can be rotated while the proxy runs.

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"net"
	"os"
	"sync/atomic"

	"google.golang.org/grpc/credentials"
)

// TLSFiles names PEM files. Without CACert the system's authorities are trusted. Without Cert the proxy presents no certificate.
type TLSFiles struct{ CACert, Cert, Key string }

// NewTLS returns credentials that read the files again for each new connection. TLS checks certificates only in the handshake,
// so open connections are not affected by a rotation.
func NewTLS(files TLSFiles) (credentials.TransportCredentials, error) {
	config, err := files.load()
	if err != nil {
		return nil, err
	}
	c := &reloadingTLS{TransportCredentials: credentials.NewTLS(config), files: files}
	c.lastGood.Store(config)
	return c, nil
}

type reloadingTLS struct {
	credentials.TransportCredentials
	files    TLSFiles
	lastGood atomic.Pointer[tls.Config]
}

func (c *reloadingTLS) ClientHandshake(ctx context.Context, authority string, conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	if config, err := c.files.load(); err == nil {
		c.lastGood.Store(config)
	} else {
		// A rotation may have replaced the certificate, and not yet its key.
		log.Printf("using the previous certificates: %v", err)
	}
	return credentials.NewTLS(c.lastGood.Load()).ClientHandshake(ctx, authority, conn)
}

// Clone can return the same credentials, since gRPC changes nothing in them.
func (c *reloadingTLS) Clone() credentials.TransportCredentials { return c }

func (f TLSFiles) load() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if f.CACert != "" {
		pem, err := os.ReadFile(f.CACert)
		if err != nil {
			return nil, fmt.Errorf("--cacert: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--cacert: found no PEM certificate in %s", f.CACert)
		}
	}
	if f.Cert != "" {
		certificate, err := tls.LoadX509KeyPair(f.Cert, f.Key)
		if err != nil {
			return nil, fmt.Errorf("--cert %s and --key %s: %w", f.Cert, f.Key, err)
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	return config, nil
}
