package proxy

// This file lets gRPC carry messages without decoding or copying them.

import (
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
)

// A frame is one encoded message. Receiving it takes a reference to gRPC's buffers and sending it gives that reference away, so
// a frame can be sent only once.
type frame struct{ data mem.BufferSlice }

type frameCodec struct{}

// Name is that of the codec that the two ends use.
func (frameCodec) Name() string { return "proto" }

func (frameCodec) Marshal(message any) (mem.BufferSlice, error) {
	f := message.(*frame)
	data := f.data
	f.data = nil
	return data, nil
}

func (frameCodec) Unmarshal(data mem.BufferSlice, message any) error {
	data.Ref()
	message.(*frame).data = data
	return nil
}

// Field numbers in etcd's rpc.proto. Every response begins with a ResponseHeader, whose own fields are all integers.
const (
	headerField    = 1
	clusterIDField = 1
	raftTermField  = 4
	rangeEndField  = 2 // of a RangeRequest
	// maxHeaderBytes is enough for the header's tag and length, and four tagged integers of up to 10 bytes.
	maxHeaderBytes = 64
)

// clusterAndTerm reads a response's header. It returns zeros for a message that begins with anything else.
func (f *frame) clusterAndTerm() (clusterID, term uint64) {
	var buffer [maxHeaderBytes]byte
	start := buffer[:f.data.CopyTo(buffer[:])]
	field, wireType, tagSize := protowire.ConsumeTag(start)
	if tagSize < 0 || field != headerField || wireType != protowire.BytesType {
		return 0, 0
	}
	header, _ := protowire.ConsumeBytes(start[tagSize:])
	for len(header) > 0 {
		field, wireType, tagSize := protowire.ConsumeTag(header)
		if tagSize < 0 || wireType != protowire.VarintType {
			return 0, 0
		}
		value, valueSize := protowire.ConsumeVarint(header[tagSize:])
		if valueSize < 0 {
			return 0, 0
		}
		switch field {
		case clusterIDField:
			clusterID = value
		case raftTermField:
			term = value
		}
		header = header[tagSize+valueSize:]
	}
	return clusterID, term
}

// GetRangeEnd is like that method of a RangeRequest, with which package routing recognises a list. It returns nil if the
// message is malformed.
func (f *frame) GetRangeEnd() []byte {
	for rest := f.data.Materialize(); len(rest) > 0; {
		field, wireType, size := protowire.ConsumeField(rest)
		if size < 0 {
			return nil
		}
		if field == rangeEndField && wireType == protowire.BytesType {
			_, _, tagSize := protowire.ConsumeTag(rest)
			rangeEnd, _ := protowire.ConsumeBytes(rest[tagSize:])
			return rangeEnd
		}
		rest = rest[size:]
	}
	return nil
}
