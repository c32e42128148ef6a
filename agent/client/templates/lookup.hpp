// Something that templates read from elsewhere, such as a variable or the instances of a service.
// This header is all that a source of data has to know: the node's LookupHub (lookup_hub.hpp)
// shares, repeats and ends the fetches.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "agent/config/task_files.hpp"
#include "agent/go_template/go_template.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::lookups {

struct Fetched {
    // None: it does not exist, and a template that needs it waits.
    std::optional<schema::JsonValue> value{};
    // The next fetch gets it as `after`.
    std::uint64_t index{};
    // For a source without blocking queries: the next fetch begins after this time, not at once.
    // Duration::max(): never.
    std::optional<Duration> again_after{};
};

// Called once, from any thread, also from within the fetch. It does not block, and it may be called
// or dropped after the fetch was cancelled or the hub has gone. An error's message reaches task
// events and the log, so it holds no secret. Every error is retried as Lookup::retry says.
using OnFetched = std::function<void(Result<Fetched>)>;

// Begins one read and returns without waiting. With `after` 0 the source answers at once; otherwise
// it may wait until its index is beyond `after`.
using Fetch =
    std::function<void(std::uint64_t after, const std::stop_token& cancelled, OnFetched done)>;

struct Lookup {
    // Lookups with equal keys share one fetch and its value, so a key includes whatever decides
    // about access. It is never shown.
    std::string key;
    std::string name;  // for events and the log: "nomad.var.block(nomad/jobs/web@default)"
    TemplateRetry retry;
    // The hub uses that of any task that still needs the key, and turns to another's when that task
    // ends. So it may hold its task's credentials.
    Fetch fetch;
    // The errors of a rendering that has asked for it give no reason that could show its value.
    bool is_secret{true};
};

// What template functions ask through, during one rendering.
class Asker {
public:
    Asker() = default;
    Asker(const Asker&) = delete;
    Asker& operator=(const Asker&) = delete;
    virtual ~Asker() = default;

    // Null while there is no value. The function then returns something empty, so that the
    // rendering goes on and finds further lookups. Its text and its errors are discarded, and it is
    // repeated when the value comes. The value lives as long as the rendering.
    [[nodiscard]] virtual const schema::JsonValue* ask(Lookup lookup) = 0;
};

// Adds or replaces template functions for one rendering of one task's template, which the asker
// outlives. It may be called from any thread.
using AddFunctions = std::function<void(go_template::Functions& all, Asker& asker)>;

}  // namespace drover::agent::lookups
