package network

import (
	"encoding/binary"
	"slices"
)

// IPv4 and TCP, without options (RFC 791, RFC 9293).
const (
	ipHeader  = 20
	tcpHeader = 20
	plainIPv4 = 0x45 // version and header length
	tcp       = 6
	flagRST   = 0x04
	flagACK   = 0x10
)

// destination is the port that a packet is for; 0 if it is none of the switch's business.
func destination(packet []byte) int {
	if len(packet) < ipHeader || packet[0] != plainIPv4 || Address(int(packet[19])).As4() != [4]byte(packet[16:20]) {
		return 0
	}
	return int(packet[19])
}

// resettable reports whether a packet tells which sequence number its sender expects next.
func resettable(packet []byte) bool {
	return len(packet) >= ipHeader+tcpHeader && packet[9] == tcp && packet[ipHeader+13]&(flagACK|flagRST) == flagACK
}

// resetFor is the answer of a host that knows nothing of the packet's connection.
func resetFor(packet []byte) []byte {
	in := packet[ipHeader:]
	addresses := slices.Concat(packet[16:20], packet[12:16])
	header := append([]byte{plainIPv4, 0, 0, ipHeader + tcpHeader, 0, 0, 0, 0, 64, tcp, 0, 0}, addresses...)
	binary.BigEndian.PutUint16(header[10:], checksum(header))
	segment := slices.Concat(in[2:4], in[0:2], in[8:12], []byte{0, 0, 0, 0, tcpHeader / 4 << 4, flagRST, 0, 0, 0, 0, 0, 0})
	binary.BigEndian.PutUint16(segment[16:], checksum(slices.Concat(addresses, []byte{0, tcp, 0, tcpHeader}, segment)))
	return append(header, segment...)
}

// checksum is that of RFC 1071, over an even number of bytes.
func checksum(b []byte) uint16 {
	var sum uint32
	for word := range slices.Chunk(b, 2) {
		sum += uint32(binary.BigEndian.Uint16(word))
		sum = sum&0xffff + sum>>16
	}
	return ^uint16(sum)
}
