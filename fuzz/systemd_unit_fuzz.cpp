// Fuzzes the comparison of systemd units. A finding is short text, and line ends do not change it.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "engine/base/ensure.hpp"
#include "engine/base/text.hpp"
#include "engine/migration/unit_settings.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace drover;
    const std::string unit(data, data + size);
    std::string with_crlf;
    for (const char letter : unit) with_crlf += letter == '\n' ? "\r\n" : std::string(1, letter);

    const migration::Findings findings = migration::compare_units("nomad.service", unit, "");
    ENSURE(findings == migration::compare_units("nomad.service", with_crlf, ""));
    for (const migration::Finding& finding : findings)
        ENSURE(is_utf8(finding.text) && finding.text.size() < 512);
    // Only the flags of the command can differ between a unit and itself.
    const migration::Findings with_itself = migration::compare_units("nomad.service", unit, unit);
    ENSURE(std::ranges::all_of(with_itself, [](const migration::Finding& finding) {
        return finding.kind != migration::Finding::Kind::differs ||
               finding.text.contains("ExecStart=");
    }));
    return 0;
}
