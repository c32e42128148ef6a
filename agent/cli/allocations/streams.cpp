// Implements streams.hpp.
#include "agent/cli/allocations/streams.hpp"

#include "agent/cli/text/text.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent::cli {
namespace {

// Detects the end of each top-level JSON object, one byte at a time.
class ObjectEnds {
public:
    bool ends_with(char c) {
        if (is_escaped_) {
            is_escaped_ = false;
        } else if (is_in_text_) {
            is_escaped_ = c == '\\';
            is_in_text_ = c != '"';
        } else {
            is_in_text_ = c == '"';
            if (c == '{') ++depth_;
            if (c == '}') return --depth_ <= 0;
        }
        return false;
    }

private:
    int depth_ = 0;
    bool is_in_text_ = false, is_escaped_ = false;
};

}  // namespace

Result<void> stream_objects(ApiClient& api, const std::string& path, const Parameters& parameters,
                            const std::function<bool(const schema::JsonValue&)>& receiver) {
    std::string pending;
    ObjectEnds ends;
    Result<void> read;
    const auto streamed = api.stream(path, parameters, [&](std::string_view piece) {
        for (const char c : piece) {
            pending += c;
            if (!ends.ends_with(c) && pending.size() <= schema::JsonLimits{}.bytes) continue;
            const auto json = schema::parse_json(pending);
            pending.clear();
            if (!json)
                read = fail(Errc::corrupt, "the answer is not valid JSON: " + json.error().message);
            if (!json || !receiver(*json)) return false;
        }
        return true;
    });
    // After a response has started, the agent reports an error as plain text in the body.
    const bool has_rest = pending.find_first_not_of(" \r\n") != std::string::npos;
    if (read && has_rest && !pending.contains('{'))
        return fail(Errc::internal, clean_text(pending, 1000));
    return read ? streamed : read;
}

std::string frame_data(const schema::JsonValue& frame) {
    return base64_decoded(text(frame, "Data"), LineBreaks::refused).value_or("");
}

}  // namespace drover::agent::cli
