#include "agent/client/consul_vault/consul_query.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::external {

std::vector<std::pair<std::string, std::string>> query_pairs(std::string text) {
    std::vector<std::pair<std::string, std::string>> pairs;
    for (std::size_t at = 0; at < text.size();) {
        const std::size_t end = std::min(text.find('&', at), text.size());
        std::string name = text.substr(at, end - at);
        std::string value = cut_off(name, '=');
        pairs.emplace_back(std::move(name), std::move(value));
        at = end + 1;
    }
    return pairs;
}

schema::JsonValue sorted_texts(const schema::JsonValue& list) {
    schema::JsonValue::Array texts;
    if (list.array() != nullptr) texts = *list.array();
    std::erase_if(texts, [](const auto& one) { return one.text() == nullptr; });
    std::ranges::sort(texts, {}, [](const auto& one) -> const std::string& { return *one.text(); });
    return texts;
}

Result<ConsulQuery> parse_consul_query(std::string text, bool has_suffixes) {
    constexpr std::size_t query_size_max = 4096;
    if (text.size() > query_size_max)
        return fail(Errc::invalid_argument, drover::quoted(text) + " is longer than 4096 bytes");
    ConsulQuery query;
    for (std::string filter = has_suffixes ? cut_off(text, '|') : ""; !filter.empty();) {
        std::string rest = cut_off(filter, ',');
        const std::string status{trimmed(std::exchange(filter, std::move(rest)))};
        if (status != "any" && status != "passing" && status != "warning" && status != "critical" &&
            status != "maintenance") {
            return fail(Errc::invalid_argument,
                        "the filter " + drover::quoted(status) +
                            " must be any, passing, warning, critical or maintenance");
        }
        query.statuses.push_back(status);
    }
    if (const std::string node = has_suffixes ? cut_off(text, '~') : ""; !node.empty())
        query.parameters.emplace_back("near", node);
    if (const std::string datacenter = cut_off(text, '@'); !datacenter.empty())
        query.parameters.emplace_back("dc", datacenter);
    for (const auto& [name, value] : query_pairs(cut_off(text, '?'))) {
        if (name == "ns") {
            query.space = value;
        } else if (name == "partition" || name == "peer" || name == "sameness-group") {
            query.parameters.emplace_back(name, value);
        } else {
            return fail(Errc::invalid_argument,
                        "the parameter " + drover::quoted(name) +
                            " must be ns, partition, peer or sameness-group");
        }
    }
    query.subject = std::move(text);
    return query;
}

}  // namespace drover::agent::external
