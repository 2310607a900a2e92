import CCSV
package import ServingAdvisor

/// Splits rows with libcsv. A cell in quotes may contain separators, doubled quotes and line breaks.
package final class CSVSplitter: CellSplitter {
    /// Where libcsv's callback puts the cells of one row.
    private struct Output {
        var text = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: 1 << 12)
        var byteCount: Int = 0
        var cells: [UnsafeBufferPointer<UInt8>] = []
    }

    private var parser = csv_parser()
    private var output = Output()

    package init() {
        csv_init(&self.parser, 0)
        csv_set_blk_size(&self.parser, 1 << 16)
        // The caller splits the lines, so no byte ends a row.
        csv_set_term_func(&self.parser) { _ in 0 }
        csv_set_space_func(&self.parser) { $0 == 0x20 || $0 == 0x09 || $0 == 0x0D || $0 == 0x0A ? 1 : 0 }
    }

    deinit {
        csv_free(&self.parser)
        self.output.text.deallocate()
    }

    @discardableResult
    package func split(
        _ row: UnsafeBufferPointer<UInt8>, at separator: UInt8, into cells: inout [UnsafeBufferPointer<UInt8>]
    ) -> RowQuoting {
        // The cells and a space after each are at most one byte longer than the row.
        if self.output.text.count <= row.count {
            self.output.text.deallocate()
            self.output.text = .allocate(capacity: 2 * row.count)
        }
        swap(&cells, &self.output.cells)
        defer { swap(&cells, &self.output.cells) }
        csv_set_delim(&self.parser, separator)
        let quoting: RowQuoting = self.parse(row, options: CSV_STRICT | CSV_STRICT_FINI)
        // Strict parsing stops at a stray quote.
        if quoting == .stray { _ = self.parse(row, options: 0) }
        return quoting
    }

    private func parse(_ row: UnsafeBufferPointer<UInt8>, options: Int32) -> RowQuoting {
        self.output.byteCount = 0
        self.output.cells.removeAll(keepingCapacity: true)
        csv_set_opts(&self.parser, UInt8(options))
        return withUnsafeMutablePointer(to: &self.output) { output in
            let count: Int = csv_parse(&self.parser, row.baseAddress, row.count, Self.addCell, nil, output)
            if count == row.count, csv_fini(&self.parser, Self.addCell, nil, output) == 0 { return .closed }
            csv_set_opts(&self.parser, 0)
            csv_fini(&self.parser, Self.addCell, nil, output)
            return count == row.count ? .open : .stray
        }
    }

    private static let addCell: @convention(c) (UnsafeMutableRawPointer?, Int, UnsafeMutableRawPointer?) -> Void = {
        bytes, count, context in
        guard let output = context?.assumingMemoryBound(to: Output.self) else { return }
        let (text, start) = (output.pointee.text, output.pointee.byteCount)
        precondition(start + count < text.count, "\(start + count) bytes of cells in a buffer of \(text.count)")
        let cell = UnsafeMutableBufferPointer(rebasing: text[start..<start + count])
        UnsafeMutableRawBufferPointer(cell).copyMemory(from: UnsafeRawBufferPointer(start: bytes, count: count))
        text[start + count] = UInt8(ascii: " ")
        output.pointee.byteCount += count + 1
        output.pointee.cells.append(UnsafeBufferPointer(cell))
    }
}
