// `fmt` rewrites people's files: it changes nothing but blanks, and a second run changes nothing.
#include <cstddef>
#include <cstdint>
#include <string>

#include "agent/cli/hcl_layout.hpp"
#include "engine/base/ensure.hpp"

namespace {

std::string without_blanks(const std::string& text) {
    std::string rest;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const bool is_lone_return = text[i] == '\r' && text[i + 1] != '\n';
        if (text[i] != ' ' && text[i] != '\t' && !is_lone_return) rest += text[i];
    }
    return rest;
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
