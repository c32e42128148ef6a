#include "agent/api/routing/path_pattern.hpp"

#include <span>

#include "engine/base/ensure.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent {
namespace {

PathPattern::Part pattern_part_of(std::string_view text) {
    using enum PathPattern::Kind;
    if (!text.starts_with('{')) return {word, text};
    const std::size_t name_end = text.find_first_of(":+}");
    const std::string_view name = text.substr(1, name_end - 1);
    const std::string_view suffix = text.substr(name_end);
    ENSURE(suffix == "}" || suffix == "+}" || suffix == ":uuid}");
    return {suffix == "+}" ? many : one, name, suffix == ":uuid}"};
}

}  // namespace

PathPattern::PathPattern(std::string_view text)
    : has_rest_{text.ends_with("/*")}, needs_slash_{text.ends_with('/')} {
    if (has_rest_) text.remove_suffix(1);
    for (const std::string_view segment : split(text, '/', EmptyParts::skip)) {
        const Part& part = parts_.emplace_back(pattern_part_of(segment));
        ENSURE(!has_many_ || part.kind != Kind::many);
        has_many_ = has_many_ || part.kind == Kind::many;
        has_uuid_ = has_uuid_ || part.is_uuid;
        kinds_.push_back(part.kind);
    }
    kinds_.push_back(has_rest_ ? Kind::rest : Kind::end);
}

bool PathPattern::matches(const io::HttpRequest& request) const {
    if (!has_many_ && !has_rest_ && request.segments.size() != parts_.size()) return false;
    return (!needs_slash_ || request.path.ends_with('/')) && matches_start_of(request.segments);
}

// The comparison runs backwards, because the patterns of one subject differ at their ends.
bool PathPattern::matches_start_of(const std::vector<std::string>& segments) const {
    if (segments.size() < parts_.size()) return false;
    // The parts after {name+} are shifted by the further segments that it takes.
    std::size_t shift = has_many_ ? segments.size() - parts_.size() : 0;
    for (std::size_t at = parts_.size(); at-- > 0;) {
        const Part& part = parts_[at];
        const std::string& segment = segments[at + shift];
        if (part.kind == Kind::word && segment != part.name) return false;
        if (part.is_uuid && !Uuid::from_text(segment)) return false;
        if (part.kind == Kind::many) shift = 0;
    }
    return true;
}

std::vector<std::string> PathPattern::parameters_in(
    const std::vector<std::string>& segments) const {
    std::vector<std::string> parameters;
    std::span rest{segments};
    for (const Part& part : parts_) {
        const std::size_t taken = part.kind == Kind::many ? segments.size() - parts_.size() + 1 : 1;
        if (part.is_uuid) {
            parameters.push_back(Uuid::from_text(rest.front()).value().raw());
        } else if (part.kind != Kind::word) {
            parameters.push_back(joined(rest.first(taken), "/"));
        }
        rest = rest.subspan(taken);
    }
    return parameters;
}

bool operator<(const PathPattern& a, const PathPattern& b) {
    if (a.needs_slash_ != b.needs_slash_) return a.needs_slash_;
    if (a.kinds_ != b.kinds_) return a.kinds_ < b.kinds_;
    return a.has_uuid_ && !b.has_uuid_;
}

}  // namespace drover::agent
