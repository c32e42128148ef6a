#include "agent/api/http/list_cache.hpp"

#include <utility>

#include "agent/api/http/web_interface.hpp"
#include "io/http/gzip.hpp"

namespace drover::agent {

std::string ListCache::name_of(const io::HttpRequest& request) {
    std::string name = request.path;
    const auto add = [&name](const std::string& text) { name.append(1, '\0').append(text); };
    for (const auto& [parameter, value] : request.query) {
        if (parameter == "index" || parameter == "wait" || parameter == "stale" ||
            parameter == "consistent") {
            continue;
        }
        add(parameter);
        add(value);
    }
    for (const char* header : {"X-Nomad-Token", "Authorization"}) {
        const std::string* const token = io::find_header(request.headers, header);
        add(token == nullptr ? "" : *token);
    }
    add(io::accepts_gzip(request.headers) ? "gzip" : "");
    add(comes_from_web_interface(request) ? "ui" : "");
    return name;
}

CachedListPtr ListCache::find(const std::string& name) {
    const std::lock_guard lock{mutex_};
    const auto found = by_name_.find(name);
    if (found == by_name_.end()) return nullptr;
    kept_.splice(kept_.begin(), kept_, found->second);
    return found->second->answer;
}

void ListCache::keep(const std::string& name, CachedListPtr answer) {
    Kept kept{name, std::move(answer)};
    const std::lock_guard lock{mutex_};
    if (const auto old = by_name_.find(name); old != by_name_.end()) drop(old->second);
    if (kept.bytes() > bytes_max_) return;
    while (bytes_ + kept.bytes() > bytes_max_) drop(std::prev(kept_.end()));
    bytes_ += kept.bytes();
    kept_.push_front(std::move(kept));
    by_name_[name] = kept_.begin();
}

void ListCache::drop(std::list<Kept>::iterator kept) {
    bytes_ -= kept->bytes();
    by_name_.erase(kept->name);
    kept_.erase(kept);
}

}  // namespace drover::agent
