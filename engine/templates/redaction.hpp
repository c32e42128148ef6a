// Replaces the values of a task's variables with their names in messages about the task. Drivers,
// container runtimes and downloads quote their input in errors. Those errors become task events,
// which are stored in the Raft log and are visible to everyone who can read the job.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "engine/schema/task.pb.h"

namespace drover::templates {

class Redaction {
public:
    // Hides the value of each ${NAME} in the task's original job text, and any fragment of eight or
    // more bytes of that value. Node attributes and allocation properties stay visible.
    // `interpolate` receives the text "${NAME}".
    void hide_references(const schema::Task& written,
                         const std::function<std::string(const std::string&)>& interpolate);
    // Hides a value that the task receives without referring to it. Only complete occurrences are
    // hidden, and values short enough to match by chance are ignored.
    void hide_variable(const std::string& name, const std::string& value);

    [[nodiscard]] std::string apply(const std::string& message) const;

private:
    // Both map a value to the "${NAME}" that replaces it.
    std::map<std::string, std::string> referenced_, others_;
};

}  // namespace drover::templates
