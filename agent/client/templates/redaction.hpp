// Takes the values of a task's variables out of messages about it, and puts their names back.
// Drivers, container engines and downloads quote what they were given, and their messages become
// task events, which are stored in the servers' log and shown to all who may read the job.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "engine/schema/task.pb.h"

namespace drover::agent {

class Redaction {
public:
    // Hides the value of each ${NAME} in the task as its job wrote it, and any longer part of such
    // a value. Facts of the node and of the allocation stay. `interpolate` gets the text "${NAME}".
    void hide_references(const schema::Task& written,
                         const std::function<std::string(const std::string&)>& interpolate);
    // For a value that the task gets without naming it. It is hidden where it stands whole, unless
    // it is so short that it would match by chance.
    void hide_variable(const std::string& name, const std::string& value);

    [[nodiscard]] std::string apply(const std::string& message) const;

private:
    // Both map a value to the "${NAME}" that replaces it.
    std::map<std::string, std::string> referenced_, others_;
};

}  // namespace drover::agent
