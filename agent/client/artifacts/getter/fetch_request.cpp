#include "agent/client/artifacts/getter/fetch_request.hpp"

#include "engine/schema/json/json_members.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::fetch {
namespace {

using schema::JsonValue;

JsonValue map_value(const std::map<std::string, std::string>& map) {
    JsonValue::Object members;
    for (const auto& [key, value] : map) members.emplace_back(key, value);
    return members;
}

std::map<std::string, std::string> map_in(const JsonValue* value) {
    std::map<std::string, std::string> map;
    if (value == nullptr || value->object() == nullptr) return map;
    for (const auto& [key, one] : *value->object()) {
        if (one.text() != nullptr) map[key] = *one.text();
    }
    return map;
}

std::int64_t number_in(const JsonValue& json, std::string_view name) {
    return integer_member(json, name).value_or(0);
}
bool truth_in(const JsonValue& json, std::string_view name) {
    const auto* const found = json.find(name);
    return found != nullptr && found->boolean() != nullptr && *found->boolean();
}

}  // namespace

std::string to_text(const FetchRequest& request) {
    return schema::print_json(
        JsonValue::Object{{"source", request.source},
                          {"options", map_value(request.options)},
                          {"headers", map_value(request.headers)},
                          {"mode", static_cast<int>(request.mode)},
                          {"insecure", request.insecure},
                          {"seconds", request.seconds},
                          {"download_bytes_max", request.download_bytes_max},
                          {"unpacked_bytes_max", request.unpacked_bytes_max},
                          {"unpacked_files_max", request.unpacked_files_max}});
}

Result<FetchRequest> parse_request(std::string_view text) {
    const auto json = schema::parse_json(text);
    if (!json) return tl::unexpected{json.error()};
    FetchRequest request;
    request.source = text_member(*json, "source");
    request.options = map_in(json->find("options"));
    request.headers = map_in(json->find("headers"));
    request.mode = static_cast<Mode>(number_in(*json, "mode"));
    request.insecure = truth_in(*json, "insecure");
    request.seconds = number_in(*json, "seconds");
    request.download_bytes_max = number_in(*json, "download_bytes_max");
    request.unpacked_bytes_max = number_in(*json, "unpacked_bytes_max");
    request.unpacked_files_max = number_in(*json, "unpacked_files_max");
    return request;
}

std::string to_text(const Outcome& outcome) {
    return schema::print_json(JsonValue::Object{
        {"done", outcome.error.empty()}, {"error", outcome.error}, {"again", outcome.recoverable}});
}

Outcome parse_outcome(std::string_view text) {
    const auto json = schema::parse_json(text);
    if (!json) return {"the fetcher was ended before it was done", true};
    if (truth_in(*json, "done")) return {};
    return {text_member(*json, "error"), truth_in(*json, "again")};
}

}  // namespace drover::agent::fetch
