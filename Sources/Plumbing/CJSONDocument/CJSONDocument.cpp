// No exception may cross into Swift: the interface of simdjson that reports by value is the only one compiled in.
#define SIMDJSON_EXCEPTIONS 0
#include "CJSONDocument.h"

#include <cstring>
#include <memory>
#include <new>
#include <simdjson.h>

namespace {

/// What the parser needs beside the document: its tables and a padded copy of the text. Used for one text after the other.
struct workspace {
    simdjson::dom::parser parser;
    std::unique_ptr<uint8_t[]> padded;
    size_t capacity = 0;

    simdjson::error_code prepare(size_t length, size_t max_depth) {
        if (padded != nullptr && length <= capacity) { return simdjson::SUCCESS; }
        padded.reset(new (std::nothrow) uint8_t[length + simdjson::SIMDJSON_PADDING]);
        if (padded == nullptr) { return simdjson::MEMALLOC; }
        capacity = length;
        return parser.allocate(length, max_depth);
    }

    simdjson::error_code parse(simdjson::dom::document &document, const uint8_t *bytes, size_t length) {
        std::memcpy(padded.get(), bytes, length);
        std::memset(padded.get() + length, 0, simdjson::SIMDJSON_PADDING);
        return parser.parse_into_document(document, padded.get(), length, false).error();
    }
};

/// Texts up to this long share one workspace per thread.
constexpr size_t small_length = 1 << 16;
thread_local workspace workspace_of_thread;

} // namespace

struct cjson_document {
    simdjson::dom::document dom;
    /// For long texts that come one after the other; null for a document that is not used again.
    std::unique_ptr<workspace> own;

    simdjson::error_code parse(const uint8_t *bytes, size_t length, size_t max_depth, bool is_one_of_many) {
        if (length <= small_length) {
            simdjson::error_code code = workspace_of_thread.prepare(small_length, max_depth);
            return code != simdjson::SUCCESS ? code : workspace_of_thread.parse(dom, bytes, length);
        }
        if (!is_one_of_many) {
            // Only tape and strings live on.
            workspace once;
            simdjson::error_code code = once.prepare(length, max_depth);
            return code != simdjson::SUCCESS ? code : once.parse(dom, bytes, length);
        }
        if (own == nullptr) { own.reset(new (std::nothrow) workspace); }
        if (own == nullptr) { return simdjson::MEMALLOC; }
        // The next text may be a little longer.
        size_t room = length + length / 4;
        simdjson::error_code code = own->prepare(length <= own->capacity ? length : room, max_depth);
        if (code == simdjson::SUCCESS && dom.capacity() < length) { code = dom.allocate(room); }
        return code != simdjson::SUCCESS ? code : own->parse(dom, bytes, length);
    }
};

cjson_document *cjson_document_parse(
    cjson_document *reused, const uint8_t *bytes, size_t length, size_t max_depth, int32_t is_one_of_many,
    int32_t *error) {
    cjson_document *document = reused != nullptr ? reused : new (std::nothrow) cjson_document;
    if (document == nullptr) {
        *error = simdjson::MEMALLOC;
        return nullptr;
    }
    *error = document->parse(bytes, length, max_depth, is_one_of_many != 0);
    if (*error == simdjson::SUCCESS) { return document; }
    delete document;
    return nullptr;
}

void cjson_document_free(cjson_document *document) { delete document; }

const char *cjson_error_message(int32_t error) {
    return simdjson::error_message(static_cast<simdjson::error_code>(error));
}

int32_t cjson_error_is_capacity(int32_t error) { return error == simdjson::CAPACITY || error == simdjson::MEMALLOC; }

const uint64_t *cjson_document_tape(const cjson_document *document) { return document->dom.tape.get(); }

const uint8_t *cjson_document_strings(const cjson_document *document) { return document->dom.string_buf.get(); }
