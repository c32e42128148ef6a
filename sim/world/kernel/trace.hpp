// The trace of a run: every event folded into one 64-bit hash, and written out as one JSON object a
// line where a trace file was asked for. The seed itself is never part of it, so that two seeds
// that lead to the same run say so.
#pragma once

#include <cstdint>
#include <memory>
#include <ostream>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"

namespace drover::sim {

// 64-bit FNV-1a of bytes, for the `first` and `second` of events that carry bytes.
constexpr std::uint64_t fingerprint(std::string_view bytes) {
    std::uint64_t hash = 0xcbf29ce484222325ULL;
    for (const char byte : bytes)
        hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3ULL;
    return hash;
}

// What kind of event it is: a literal, whose fingerprint is made while it is compiled.
struct EventKind {
    consteval EventKind(const char* literal) : name{literal}, print{fingerprint(name)} {}
    std::string_view name;
    std::uint64_t print;
};

class Trace {
public:
    // `lines` may be null; it outlives the trace.
    // So does `region`, which names the cluster in each line of a run with regions.
    explicit Trace(std::ostream* lines, std::string_view region = {})
        : lines_{lines}, region_{region} {}
    [[nodiscard]] std::string_view region() const { return region_; }

    // One event: when, what kind, at whom (servers from 1, nodes from 1), and numbers that tell it
    // from others of its kind. `detail` goes to the file only, and is asked for only if there is
    // one.
    void event(Instant at, EventKind kind, std::uint32_t whom, std::uint64_t first = 0,
               std::uint64_t second = 0, std::string_view detail = {});
    // What an engine says in its own words. It goes to the file only: a run has the same hash
    // whether anybody reads along or not.
    void remark(Instant at, std::string_view kind, std::uint32_t whom, std::string_view text);
    [[nodiscard]] bool is_written() const { return lines_ != nullptr; }
    [[nodiscard]] std::uint64_t hash() const { return hash_; }
    [[nodiscard]] std::uint64_t count() const { return count_; }

private:
    void fold(std::uint64_t word);
    void write(Instant at, std::string_view kind, std::uint32_t whom, std::uint64_t first,
               std::uint64_t second, std::string_view detail);

    std::ostream* lines_;
    std::string_view region_;
    std::uint64_t hash_{0xcbf29ce484222325ULL};
    std::uint64_t count_{0};
};

}  // namespace drover::sim
