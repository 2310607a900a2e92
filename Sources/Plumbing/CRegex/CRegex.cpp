#include "CRegex.h"

#include <re2/re2.h>

struct BerthRegex : RE2 {
    using RE2::RE2;
};

BerthRegex *berth_regex_create(const char *text, size_t length, size_t maximumBytes) noexcept {
    RE2::Options options(RE2::Quiet);
    options.set_max_mem(maximumBytes);
    return new BerthRegex(re2::StringPiece(text, length), options);
}

void berth_regex_destroy(BerthRegex *regex) noexcept { delete regex; }

const char *berth_regex_error(const BerthRegex *regex) noexcept { return regex->ok() ? nullptr : regex->error().c_str(); }

bool berth_regex_is_too_large(const BerthRegex *regex) noexcept { return regex->error_code() == RE2::ErrorPatternTooLarge; }

int berth_regex_instruction_count(const BerthRegex *regex) noexcept { return regex->ProgramSize(); }

bool berth_regex_find(const BerthRegex *regex, const char *text, size_t length, size_t *start, size_t *end) noexcept {
    re2::StringPiece match;
    if (!regex->Match(re2::StringPiece(text, length), *start, length, RE2::UNANCHORED, &match, 1)) return false;
    *start = match.data() - text;
    *end = *start + match.size();
    return true;
}
