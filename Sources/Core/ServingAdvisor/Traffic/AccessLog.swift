/// Finds the column with the request duration in logs without column names, by the formats of common servers.
enum AccessLog {
    static func requestTime(_ fields: [Bytes]) -> RequestTime? {
        // Traefik and many other programs write the unit.
        if let column = fields.lastIndex(where: { $0.duration != nil }) { return RequestTime(column: column) }
        return self.ofEnvoy(fields) ?? self.ofLoadBalancer(fields) ?? self.ofHAProxy(fields) ?? self.ofNginx(fields)
    }

    private static func isWhole(_ field: Bytes) -> Bool { !field.isEmpty && field.allSatisfy { $0 &- 0x30 < 10 } }

    private static func isRequestLine(_ field: Bytes) -> Bool {
        let text = field.text
        return text.contains(" HTTP/") || text.hasPrefix("GET ") || text.hasPrefix("POST ")
    }

    /// Envoy: [time] "request" status flags ... bytes received, bytes sent, milliseconds.
    private static func ofEnvoy(_ fields: [Bytes]) -> RequestTime? {
        guard fields.count > 6, fields[0].count > 10, fields[0][4] == UInt8(ascii: "-"), self.isRequestLine(fields[1]),
            self.isWhole(fields[2]), !self.isWhole(fields[3])
        else { return nil }
        let column = (6..<fields.count).first { column in (column - 2...column).allSatisfy { self.isWhole(fields[$0]) }
        }
        return column.map { RequestTime(column: $0, perSecond: 1000) }
    }

    /// AWS load balancers write three durations in seconds, followed by the status. The middle duration is the target's
    /// processing time.
    private static func ofLoadBalancer(_ fields: [Bytes]) -> RequestTime? {
        let isTime = { (field: Bytes) in
            field.elementsEqual("-1".utf8)
                || (field.contains(UInt8(ascii: ".")) && (field.number(decimalComma: false) ?? -1) >= 0)
        }
        let column = fields.indices.dropLast(2).first { column in
            column > 1 && (column - 1...column + 1).allSatisfy { isTime(fields[$0]) }
                && self.isWhole(fields[column + 2])
        }
        return column.map { RequestTime(column: $0, perSecond: 1) }
    }

    /// HAProxy: `0/0/1/54/55`, in milliseconds.
    private static func ofHAProxy(_ fields: [Bytes]) -> RequestTime? {
        let column = fields.firstIndex { field in
            field.count { $0 == UInt8(ascii: "/") } >= 2
                && field.allSatisfy { $0 &- 0x30 < 10 || [0x2F, 0x2D, 0x2B].contains($0) }
        }
        return column.map { RequestTime(column: $0, perSecond: 1000) }
    }

    /// nginx: the first number with three decimals after the request line, in seconds.
    private static func ofNginx(_ fields: [Bytes]) -> RequestTime? {
        guard let request = fields.firstIndex(where: self.isRequestLine) else { return nil }
        let column = fields.indices.dropFirst(request + 1).first { column in
            let field = fields[column].afterSign
            return field.count >= 5 && field[field.count - 4] == UInt8(ascii: ".")
                && field.allSatisfy { $0 &- 0x30 < 10 || $0 == UInt8(ascii: ".") } && field.count { $0 == 0x2E } == 1
        }
        return column.map { RequestTime(column: $0, perSecond: 1) }
    }
}
