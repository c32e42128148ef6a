// What a job needs of a node because of what it asks for, as constraints of its groups. Servers add
// them to a canonicalised job; nobody else does.
#pragma once

namespace drover::schema {
class Job;
class Task;
class TaskGroup;
}

namespace drover::jobspec {

// Doing it twice changes nothing.
void add_implied_constraints(schema::Job& job);
void add_implied_constraints(schema::TaskGroup& group);
// Takes from a stored group or task the constraints that a server of Nomad or Drover has added to
// it.
void remove_implied_constraints(schema::TaskGroup& stored, const schema::TaskGroup& written);
void remove_implied_constraints(schema::Task& stored, const schema::Task& written);

}  // namespace drover::jobspec
