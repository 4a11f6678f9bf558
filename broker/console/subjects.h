#pragma once
#include "broker/console/session.h"

namespace broker::console {

/// api/subjects: a page of subjects, each with its latest version unless that is hidden.
///
///     find     a part of the name, in any letter case
///     after    the last subject of the previous page
///     deleted  show or hide (the default) soft-deleted subjects
void list_subjects(const Session&, const Query&, Reply);

/// api/subject: its versions and settings, and one version's text with its differences.
///
///     subject
///     version  by default the latest
///     against  the version to compare with; by default the previous one
void describe_subject(const Session&, const Query&, Reply);

}  // namespace broker::console
