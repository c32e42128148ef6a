// Fuzzes `fmt`, which rewrites users' files. It must change only whitespace and be idempotent.
#include <cstddef>
#include <cstdint>
#include <string>

#include "agent/cli/files/hcl_layout.hpp"
#include "engine/base/ensure.hpp"

namespace {

std::string without_blanks(std::string text) {
    std::erase_if(text, [](char c) { return c == ' ' || c == '\t'; });
    return text;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using drover::agent::cli::lay_out_hcl;
    const std::string source{reinterpret_cast<const char*>(data), size};  // NOLINT
    const auto once = lay_out_hcl(source, "a.hcl");
    if (!once) return 0;
    ENSURE(without_blanks(*once) == without_blanks(source));
    const auto twice = lay_out_hcl(*once, "a.hcl");
    ENSURE(twice && *twice == *once);
    return 0;
}
