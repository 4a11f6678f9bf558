package main

import (
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/sr"
)

// franzRegistry is franz-go's sr. It registers schemas and frames records, and leaves their encoding to its user.
type franzRegistry struct{ client *sr.Client }

func newFranzRegistry(options Options) (any, error) {
	settings := []sr.ClientOpt{sr.URLs(options.Bootstrap)}
	if login := options.Login; login != nil {
		settings = append(settings, sr.DialTLSConfig(login.tlsConfig()), sr.BasicAuth(login.User, login.Password))
	}
	client, err := sr.NewClient(settings...)
	return franzRegistry{client}, err
}

// withStatus puts the HTTP status before the registry's message.
func withStatus(err error) error {
	if known, ok := errors.AsType[*sr.ResponseError](err); ok {
		return fmt.Errorf("%d %w", known.StatusCode, err)
	}
	return err
}

func (r franzRegistry) Register(subject string, schema sr.Schema) (sr.SubjectSchema, error) {
	registered, err := r.client.CreateSchema(ctx, subject, schema)
	return registered, withStatus(err)
}

func (r franzRegistry) Check(subject string, schema sr.Schema) (sr.CheckCompatibilityResult, error) {
	return r.client.CheckCompatibility(sr.WithParams(ctx, sr.Verbose), subject, -1, schema)
}

func (r franzRegistry) Referrers(subject string) ([]sr.SubjectSchema, error) {
	return r.client.SchemaReferences(ctx, subject, 1)
}

func (r franzRegistry) Delete(subject string) ([]int, error) {
	if _, err := r.client.DeleteSubject(ctx, subject, sr.SoftDelete); err != nil {
		return nil, withStatus(err)
	}
	return r.client.DeleteSubject(ctx, subject, sr.HardDelete)
}

func (franzRegistry) Encode(id int, indexes []int, payload []byte) ([]byte, error) {
	frame, err := new(sr.ConfluentHeader).AppendEncode(nil, id, indexes)
	return append(frame, payload...), err
}

type decodedRecord struct {
	Schema  sr.Schema
	Indexes []int
	Payload []byte
}

func (r franzRegistry) Decode(value []byte) (out decodedRecord, err error) {
	var header sr.ConfluentHeader
	var id int
	if id, out.Payload, err = header.DecodeID(value); err != nil {
		return out, err
	}
	if out.Schema, err = r.client.SchemaByID(ctx, id); err != nil || out.Schema.Type != sr.TypeProtobuf {
		return out, withStatus(err)
	}
	out.Indexes, out.Payload, err = header.DecodeIndex(out.Payload, 0)
	return out, err
}

func (franzRegistry) Close() error { return nil }
