// Verdicts prints whether Go's crypto/x509 accepts each certificate chain on its standard input.
//
// A line has four fields: the Unix time, the host, the presented certificates and the trusted ones. The last three are
// in base64, and commas separate certificates. An empty host asks about a client's certificate. The response is a line
// with "valid" or the error.
package main

import (
	"bufio"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"
)

func decode(field string) (items [][]byte) {
	for _, text := range strings.Split(field, ",") {
		item, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			log.Fatal(err)
		}
		items = append(items, item)
	}
	return items
}

func verify(fields []string) error {
	seconds, err := strconv.ParseInt(fields[0], 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	options := x509.VerifyOptions{
		CurrentTime:   time.Unix(seconds, 0),
		DNSName:       string(decode(fields[1])[0]),
		Intermediates: x509.NewCertPool(),
		Roots:         x509.NewCertPool(),
	}
	if options.DNSName == "" {
		options.KeyUsages = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	}
	for _, encoded := range decode(fields[3]) {
		if root, err := x509.ParseCertificate(encoded); err == nil {
			options.Roots.AddCert(root)
		}
	}
	var leaf *x509.Certificate
	for _, encoded := range decode(fields[2]) {
		certificate, err := x509.ParseCertificate(encoded)
		if err != nil {
			return err
		}
		if leaf == nil {
			leaf = certificate
		} else {
			options.Intermediates.AddCert(certificate)
		}
	}
	_, err = leaf.Verify(options)
	return err
}

func main() {
	input := bufio.NewScanner(os.Stdin)
	input.Buffer(nil, 1<<24)
	for input.Scan() {
		if err := verify(strings.Split(input.Text(), " ")); err != nil {
			fmt.Printf("%q\n", err.Error())
		} else {
			fmt.Println("valid")
		}
	}
	if err := input.Err(); err != nil {
		log.Fatal(err)
	}
}
