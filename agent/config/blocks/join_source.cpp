#include "agent/config/blocks/join_source.hpp"

#include <algorithm>
#include <array>
#include <iomanip>
#include <sstream>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent {

bool is_join_source(std::string_view text) {
    return text.starts_with("exec=") || text.contains("provider=");
}

bool join_may_hold_secret(std::string_view text) {
    return is_join_source(text) && (text.starts_with("exec=") || text.find("secret") != text.npos ||
                                    text.find("token") != text.npos);
}

Result<JoinSource> parse_join_source(const std::string& text) {
    const auto refuse = [](const std::string& why) { return fail(Errc::invalid_argument, why); };
    JoinSource source;
    if (text.starts_with("exec=")) {
        source.command = split<std::string>(text.substr(text.find('=') + 1), ' ', EmptyParts::skip);
        if (source.command.empty()) return refuse("exec= names no program");
        return source;
    }
    std::istringstream words{text};
    for (std::string key; std::getline(words >> std::ws, key, '=');) {
        if (key.contains(' ') || words.peek() == ' ' || !(words >> std::quoted(source.aws[key])))
            return refuse(
                "a provider takes KEY=VALUE pairs; put a value with spaces in double quotes");
    }
    if (const std::string& name = source.aws["provider"];
        name != "aws" || source.aws["service"] == "ecs") {
        return refuse("the provider " + drover::quoted(name == "aws" ? "aws service=ecs" : name) +
                      " is not built in; use a program that prints addresses, as in "
                      "\"exec=discover -q addrs provider=" +
                      name + " ...\"");
    }
    constexpr std::array keys{"provider",      "service",   "tag_key",       "tag_value",
                              "region",        "addr_type", "access_key_id", "secret_access_key",
                              "session_token", "endpoint"};
    for (const auto& [key, value] : source.aws) {
        if (std::ranges::count(keys, key) == 0)
            return refuse("provider=aws has no key " + drover::quoted(key) + "; it has " +
                          joined(keys, ", "));
    }
    if (source.aws["tag_key"].empty() || source.aws["tag_value"].empty())
        return refuse("provider=aws needs tag_key and tag_value");
    const std::string& type = source.aws.try_emplace("addr_type", "private_v4").first->second;
    if (type != "private_v4" && type != "public_v4" && type != "public_v6")
        return refuse("addr_type is " + drover::quoted(type) +
                      "; write private_v4, public_v4 or public_v6");
    return source;
}

}  // namespace drover::agent
