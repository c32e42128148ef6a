// The path of a route. Each of its segments is one of these, and matches decoded segments:
//
//   word         exactly this segment
//   {name}       any one segment
//   {name:uuid}  one segment that is a UUID; the handler gets its 16 bytes
//   {name+}      one or more segments, joined with slashes; a pattern has at most one of these
//   *            whatever follows, even nothing; this must be the last segment
//
// A trailing slash in a request is ignored, but a pattern that ends with a slash requires one.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "io/http/http.hpp"

namespace drover::agent {

class PathPattern {
public:
    // Where several patterns match, the first kind that differs decides, in this order.
    enum class Kind : std::uint8_t { word, one, many, end, rest };
    struct Part {
        Kind kind{};
        std::string_view name;  // of a parameter, or the word itself
        bool is_uuid = false;
    };

    // `text` must outlive the pattern.
    explicit PathPattern(std::string_view text);

    // The parts leave out a final `*`.
    [[nodiscard]] const std::vector<Part>& parts() const { return parts_; }

    [[nodiscard]] bool matches(const io::HttpRequest& request) const;
    // Also true for every path below a matching one.
    [[nodiscard]] bool matches_start_of(const std::vector<std::string>& segments) const;
    // The segments must match.
    [[nodiscard]] std::vector<std::string> parameters_in(
        const std::vector<std::string>& segments) const;

    // Patterns sort from the most specific to the least.
    friend bool operator<(const PathPattern& a, const PathPattern& b);

private:
    std::vector<Part> parts_;
    std::vector<Kind> kinds_;  // those of the parts, and then `end` or `rest`
    bool has_many_ = false;
    bool has_rest_ = false;
    bool has_uuid_ = false;
    bool needs_slash_ = false;
};

}  // namespace drover::agent
