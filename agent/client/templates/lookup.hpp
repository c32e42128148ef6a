// A lookup is remote data that a template reads, such as a variable or the instances of a service.
// A data source needs only this header. The engine (engine/templates/lookups.hpp) shares, repeats
// and cancels the fetches.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "agent/config/blocks/task_files.hpp"
#include "agent/go_template/go_template.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/templates/boundary.hpp"

namespace drover::agent::lookups {

using templates::Fetched;

// A fetch calls this once, from any thread, possibly before it returns. The callback does not
// block, and it is safe to call or drop after the fetch was cancelled or the watch was destroyed.
// Error messages reach task events and the log, so they must not contain secrets. Every error is
// retried according to Lookup::retry.
using OnFetched = std::function<void(Result<Fetched>)>;

// Starts one read and returns without blocking. If `after` is 0, the source answers immediately.
// Otherwise it may wait until its index exceeds `after`.
using Fetch =
    std::function<void(std::uint64_t after, const std::stop_token& cancelled, OnFetched done)>;

// See templates::Lookup.
struct Lookup {
    std::string key;
    std::string name;
    TemplateRetry retry;
    // The engine may use the fetch of any task that needs the key, and switches to another task's
    // fetch when that task ends. The function may therefore hold its task's credentials.
    Fetch fetch;
    // If a rendering has read a secret lookup, its errors omit details that could reveal the value.
    bool is_secret{true};
};

// Template functions resolve their lookups through this interface during one rendering.
class LookupResolver {
public:
    LookupResolver() = default;
    LookupResolver(const LookupResolver&) = delete;
    LookupResolver& operator=(const LookupResolver&) = delete;
    virtual ~LookupResolver() = default;

    // Returns null if the lookup has no value yet. The template function should then return an
    // empty value, so that the rendering continues and discovers further lookups. The output and
    // errors of that rendering are discarded, and it is repeated when the value arrives. The
    // pointer stays valid for the whole rendering.
    [[nodiscard]] virtual const schema::JsonValue* ask(Lookup lookup) = 0;
};

// Adds or replaces template functions for one rendering of one template. The resolver outlives the
// rendering. The function may be called from any thread.
using AddFunctions = std::function<void(go_template::Functions& all, LookupResolver& resolver)>;

}  // namespace drover::agent::lookups
